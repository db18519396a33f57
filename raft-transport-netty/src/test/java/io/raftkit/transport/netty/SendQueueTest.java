package io.raftkit.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.codec.EncodedMessage;
import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.Message;
import io.raftkit.model.LogId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SendQueueTest {
    private static final EncodedMessage ANSWER = MessageCodec.encode(Messages.numbered(1));
    private static final EncodedMessage ENTRIES = MessageCodec.encode(Messages.large(1, 1_000));

    private final SendQueue queue = new SendQueue(10_000);

    private static EncodedMessage heartbeat(long round) {
        return MessageCodec.encode(Messages.envelope(new Message.AppendEntries(1, round, LogId.ZERO, List.of(), 0)));
    }

    private List<EncodedMessage> all() {
        return queue.poll(Integer.MAX_VALUE);
    }

    @Test
    void olderHeartbeatsAreDroppedToMakeRoom() {
        List<EncodedMessage> heartbeats = new ArrayList<>();
        int lost = 0;
        for (int round = 1; round <= 1_000; round++) {
            heartbeats.add(heartbeat(round));
            lost += queue.offer(heartbeats.get(round - 1));
            assertThat(queue.bytes()).isLessThanOrEqualTo(10_000);
        }
        List<EncodedMessage> left = all();
        assertThat(left).hasSize(1_000 - lost).endsWith(heartbeats.get(999));
        assertThat(queue.bytes()).isZero();
    }

    @Test
    void onlyHeartbeatsAreDroppedToMakeRoom() {
        List<EncodedMessage> expected = new ArrayList<>();
        EncodedMessage newest = heartbeat(2);
        queue.offer(heartbeat(1));
        queue.offer(newest);
        int lost = 0;
        while (lost == 0) {
            expected.add(ENTRIES);
            lost = queue.offer(ENTRIES);
        }
        assertThat(lost)
                .as("the older heartbeat, and entries that still do not fit")
                .isEqualTo(2);
        expected.remove(expected.size() - 1);
        lost = 0;
        while (lost == 0) {
            expected.add(ANSWER);
            lost = queue.offer(ANSWER);
        }
        assertThat(lost).as("the last answer, for which there is no room").isEqualTo(1);
        expected.remove(expected.size() - 1);
        assertThat(all())
                .startsWith(newest)
                .endsWith(expected.get(expected.size() - 1))
                .hasSize(1 + expected.size());
    }

    @Test
    void theBytesOfDroppedAndPolledMessagesAreSubtractedOnce() {
        for (int round = 0; round < 100; round++) {
            queue.offer(heartbeat(round));
            queue.offer(ENTRIES);
        }
        while (!all().isEmpty()) {
            // Until it is empty.
        }
        assertThat(queue.bytes()).isZero();
        assertThat(queue.isEmpty()).isTrue();
        assertThat(queue.isHalfEmpty()).isTrue();
    }

    @Test
    void messagesOfOneGroupKeepTheirOrderAndCountUntilTheyArePolled() {
        List<EncodedMessage> sent = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            sent.add(heartbeat(round));
            queue.offer(sent.get(round));
        }
        assertThat(queue.poll(1)).containsExactly(sent.get(0));
        assertThat(queue.bytes()).isEqualTo(2L * (sent.get(1).sizeBytes() + SendQueue.OVERHEAD_BYTES));
        queue.offer(ENTRIES);
        queue.offer(ANSWER);
        assertThat(queue.isEmpty()).isFalse();
        assertThat(all()).containsExactly(sent.get(1), sent.get(2), ENTRIES, ANSWER);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(queue.bytes()).isZero();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void messagesOfManyThreadsArePolledInOrderOrReportedAsDropped() throws Exception {
        int threads = 3;
        int each = 20_000;
        AtomicInteger lost = new AtomicInteger();
        List<CompletableFuture<Void>> offering = new ArrayList<>();
        Map<EncodedMessage, Integer> numbers = new ConcurrentHashMap<>();
        for (int thread = 0; thread < threads; thread++) {
            int first = thread * each;
            offering.add(CompletableFuture.runAsync(() -> {
                for (int number = first; number < first + each; number++) {
                    EncodedMessage message =
                            number % 3 == 0 ? heartbeat(number) : MessageCodec.encode(Messages.numbered(number));
                    numbers.put(message, number);
                    lost.addAndGet(queue.offer(message));
                }
            }));
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(offering.toArray(CompletableFuture[]::new));
        int[] last = new int[threads];
        Arrays.fill(last, -1);
        int polled = 0;
        boolean isLast;
        do {
            isLast = all.isDone();
            for (EncodedMessage message : queue.poll(500)) {
                int number = numbers.getOrDefault(message, -1);
                assertThat(number).isGreaterThan(last[number / each]);
                last[number / each] = number;
                polled++;
            }
        } while (!isLast || !queue.isEmpty());
        all.join();
        assertThat(polled + lost.get()).isEqualTo(threads * each);
        assertThat(queue.bytes()).isZero();
    }
}
