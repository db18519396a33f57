package io.raftkit.system.swarm;

import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.observation.LogImage;
import java.util.List;

/** At a restart, a voter's log store drops its newest entries: silently, as if they were torn, or as corrupt. */
final class LostTails extends LostWrites {
    LostTails(Swarm swarm) {
        super(swarm, FeatureKind.LOST_TAILS);
    }

    @Override
    boolean isReported() {
        return random.nextBoolean();
    }

    @Override
    Loss prepare(Replica replica) {
        LogImage log = replica.disk.log();
        long common = replica.group.commitIndex();
        return () -> {
            long oldest = Math.max(common, log.base().index());
            if (oldest >= log.last().index()) {
                return false;
            }
            long kept = random.nextBoolean()
                    ? oldest
                    : random.nextLong(oldest, log.last().index());
            log.apply(new LogWrite(null, kept, List.of()), 0);
            return true;
        };
    }
}
