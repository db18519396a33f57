package io.raftkit.system.swarm;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;

/** Commands are records in JSON, and most states on the heap are declared. The members then declare their schemas. */
final class Schemas extends Feature {
    Schemas(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        application.first = Release.FIRST;
        application.isDeclared = random.nextInt(4) > 0;
    }

    /** A command that no member can read never reaches the log. */
    @Override
    void check() {
        Group group = swarm.world().groups().get(0);
        group.propose(group.leader().orElseThrow().id(), Bytes.utf8("{}"), done -> {
            group.expect(
                    done.failure() instanceof InvalidRequestException,
                    "Unreadable Commands Are Refused",
                    done::toString);
            swarm.coverage.add(FeatureKind.SCHEMAS);
        });
    }
}
