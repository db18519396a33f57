package io.raftkit.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.codec.EncodedMessage;
import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Inquiry;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.spi.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The queue of a connection that carries several groups. */
class SharedSendQueueTest {
    private static final int LIMIT = 1 << 20;

    private final SendQueue queue = new SendQueue(LIMIT);

    @BeforeEach
    void carriesTwoGroups() {
        offer(heartbeat("a", 0), heartbeat("b", 0));
        queue.clear();
    }

    private static EncodedMessage of(String group, Message message) {
        return MessageCodec.encode(new Envelope(GroupId.of(group), Messages.CLUSTER, message));
    }

    private static EncodedMessage heartbeat(String group, long round) {
        return of(group, new Message.AppendEntries(1, round, LogId.ZERO, List.of(), 0));
    }

    private static EncodedMessage entries(String group, int bytes) {
        return of(group, Messages.large(1, bytes).message());
    }

    private int offer(EncodedMessage... messages) {
        int dropped = 0;
        for (EncodedMessage message : messages) {
            dropped += queue.offer(message);
            assertThat(queue.bytes()).isLessThanOrEqualTo(LIMIT);
        }
        return dropped;
    }

    private EncodedMessage next() {
        return queue.poll(1).get(0);
    }

    @Test
    void votesAndHeartbeatsGoFirstAndGroupGoneFollowsItsGroup() {
        EncodedMessage one = entries("a", 900);
        EncodedMessage two = entries("a", 10);
        EncodedMessage heartbeat = heartbeat("a", 1);
        EncodedMessage gone = of("a", new HostMessage.GroupGone());
        EncodedMessage vote = of("b", Messages.numbered(1).message());
        offer(one, two, heartbeat, gone, vote);
        assertThat(queue.poll(LIMIT)).containsExactly(heartbeat, vote, one, two, gone);
    }

    @Test
    void anInquiryStaysBehindItsEntriesAndSupersedesNoHeartbeat() {
        EncodedMessage entries = entries("a", 900);
        EncodedMessage inquiry = heartbeat("a", Inquiry.ROUND);
        offer(entries, inquiry);
        assertThat(queue.poll(LIMIT)).containsExactly(entries, inquiry);
        assertThat(inquiry.isHeartbeat()).isFalse();
    }

    @Test
    void aHeartbeatDoesNotOvertakeTheMarkThatItEnds() {
        EncodedMessage mark = of("a", new QuietMessage.Mark(1, 1, LogId.ZERO));
        EncodedMessage heartbeat = heartbeat("a", 2);
        offer(mark, heartbeat);
        assertThat(queue.poll(LIMIT)).containsExactly(mark, heartbeat);
    }

    @Test
    void groupsGetTheSameBytesWhateverTheSizeOfTheirMessages() {
        for (int i = 0; i < 40; i++) {
            offer(entries("a", 10_000));
        }
        for (int i = 0; i < 300; i++) {
            offer(entries("b", 1_000));
        }
        long ofA = queue.poll(400_000).stream()
                .filter(message -> message.group().value().equals("a"))
                .mapToLong(EncodedMessage::sizeBytes)
                .sum();
        assertThat(ofA).isBetween(185_000L, 215_000L);
    }

    @Test
    void aShortWriteDoesNotWaitForALongOneOfEachOtherGroup() {
        for (int group = 0; group < 50; group++) {
            offer(entries("busy" + group, 10_000));
        }
        next();
        EncodedMessage brief = entries("calm", 100);
        offer(brief);
        assertThat(next()).isSameAs(brief);
    }

    @Test
    void shortWritesWithoutEndDoNotStarveALongOne() {
        EncodedMessage longOne = entries("a", 10_000);
        offer(longOne);
        List<EncodedMessage> sent = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            offer(entries("b", 100));
            sent.add(next());
        }
        assertThat(sent).contains(longOne);
    }

    @Test
    void aFullQueueKeepsTheNewestHeartbeatOfEachGroup() {
        EncodedMessage onlyOfB = heartbeat("b", 1);
        offer(onlyOfB);
        int dropped = 0;
        for (int round = 1; round <= 5_000; round++) {
            dropped += offer(heartbeat("a", round));
        }
        EncodedMessage newest = heartbeat("a", 5_001);
        offer(newest);
        assertThat(dropped).isPositive();
        assertThat(queue.takeCongested()).isEmpty();
        assertThat(queue.poll(LIMIT)).startsWith(onlyOfB).endsWith(newest);
    }

    @Test
    void aFullQueueDropsMessagesOfTheGroupThatHasMostAndReportsOnlyThatOne() {
        while (offer(entries("busy", 100)) == 0) {
            // Until it is full.
        }
        EncodedMessage write = entries("calm", 5_000);
        EncodedMessage vote = of("voting", Messages.numbered(1).message());
        assertThat(offer(write, vote)).isPositive();
        assertThat(queue.takeCongested()).containsExactly(GroupId.of("busy"));
        assertThat(offer(entries("busy", 5_000))).isEqualTo(1);
        assertThat(queue.takeCongested()).as("once until there is room").isEmpty();
        assertThat(queue.poll(LIMIT)).contains(write, vote);
        assertThat(queue.bytes()).isZero();
    }
}
