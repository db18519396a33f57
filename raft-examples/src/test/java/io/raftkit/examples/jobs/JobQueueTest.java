package io.raftkit.examples.jobs;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.contract.StateMachineContract;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("full")
public class JobQueueTest extends StateMachineContract {
    @Override
    protected StateMachine create() {
        return Jobs.PROTOCOL.stateMachine(new JobQueue());
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        Jobs.Command command = switch (random.nextInt(8)) {
            case 0 -> new Jobs.Acknowledge(random.nextLong());
            case 1, 2, 3 -> new Jobs.Submit("job " + random.nextInt(3));
            default -> new Jobs.Take(random.nextInt(600_000));
        };
        return Jobs.PROTOCOL.command(command);
    }

    @Override
    protected Bytes anyCommandAfter(RandomGenerator random, List<Bytes> results) {
        Jobs.Answer last = results.isEmpty() ? null : Jobs.PROTOCOL.result(results.get(results.size() - 1));
        if (last instanceof Jobs.Ticket ticket && random.nextBoolean()) {
            return Jobs.PROTOCOL.command(new Jobs.Finish(ticket.id()));
        }
        return anyCommand(random);
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        return Jobs.PROTOCOL.queries().encode(random.nextBoolean() ? new Jobs.ReadOutbox() : new Jobs.ReadReport());
    }

    @Override
    protected int commands() {
        return 40;
    }
}
