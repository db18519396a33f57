package io.raftkit.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.session.SessionResponse.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A session at a follower whose link to the leader needs a minute for the pending commands. */
class SlowLinkTest {
    private static final int COMMAND_BYTES = 20_000;
    private static final int COMMANDS = 300;
    private static final long NANOS_PER_BYTE = 10_000;

    private final VirtualLoop loop = new VirtualLoop();
    private long sentBytes;

    /** Carries every request in its turn, also after it has timed out. */
    private final class Link extends VirtualLink {
        private long freeAt;

        Link() {
            super(loop, Duration.ofSeconds(10));
        }

        @Override
        public CompletableFuture<Applied> applyRequest(Bytes request) {
            sentBytes += request.length();
            freeAt = Math.max(freeAt, nanoTime()) + request.length() * NANOS_PER_BYTE;
            CompletableFuture<Applied> answer = new CompletableFuture<>();
            Applied done = new Applied(1, new SessionResponse(Status.DONE).encode());
            loop.schedule(freeAt - nanoTime(), () -> answer.complete(done));
            schedule(requestTimeout(), () -> answer.completeExceptionally(new OutcomeUnknownException("timeout")));
            return answer;
        }
    }

    @Test
    void commandsThatHaveTimedOutAreSentAgainNoFasterThanTheyAreAnswered() {
        ClientSession session = new ClientSession(new Link(), Duration.ofMinutes(1), null, 1, loop.clocks());
        Bytes command = Bytes.wrap(new byte[COMMAND_BYTES]);
        List<CompletableFuture<Bytes>> answers = Stream.generate(() -> session.propose(command, 0))
                .limit(COMMANDS)
                .toList();

        loop.pass(Duration.ofMinutes(3));

        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertThat(sentBytes).isLessThan(5L * COMMANDS * COMMAND_BYTES / 2);
    }
}
