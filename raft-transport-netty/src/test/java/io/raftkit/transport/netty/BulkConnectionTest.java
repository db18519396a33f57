package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.N2;
import static io.raftkit.transport.netty.Messages.numbered;
import static io.raftkit.transport.netty.PeerTest.chunk;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.codec.HandshakeCodec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pieces of snapshots are sent on a connection of their own, if the other side supports that. */
class BulkConnectionTest extends OnePeer {
    private EmbeddedChannel main = new EmbeddedChannel();

    @BeforeEach
    void connectWithTheNewestVersion() {
        main.finishAndReleaseAll();
        dial();
        answer(welcome(N2, CLUSTER));
        sent();
        main = last();
    }

    @Test
    void itIsOpenedForTheFirstPiece() {
        peer.send(numbered(1));
        assertThat(sent()).containsExactly(frame(numbered(1)));
        assertThat(dialled).hasSize(1);
        peer.send(chunk());
        assertThat(sent(main)).isEmpty();
        assertThat(dialled).hasSize(2);
        assertThat(sent())
                .containsExactly(HandshakeCodec.encode(membership.hello(N2).forBulk()));
    }

    @Test
    void piecesWaitUntilItIsOpen() {
        peer.send(chunk());
        loop.runPendingTasks();
        peer.send(chunk());
        sent();
        answer(welcome(N2, CLUSTER));
        assertThat(sent()).containsExactly(frame(chunk()), frame(chunk()));
        assertThat(dropped.sum()).isZero();
    }

    @Test
    void theMainConnectionIsUsedMeanwhile() {
        peer.send(chunk());
        loop.runPendingTasks();
        peer.send(numbered(1));
        assertThat(sent(main)).containsExactly(frame(numbered(1)));
    }

    @Test
    void waitingPiecesAreBoundedAndDroppedIfItCannotBeOpened() {
        refuseToConnect = true;
        for (int i = 0; i < 40; i++) {
            peer.send(chunk());
        }
        assertThat(peer.queuedBytes()).isBetween(10_000L, 20_000L);
        assertThat(congested).containsExactly(N2);
        loop.runPendingTasks();
        assertThat(peer.queuedBytes()).isZero();
        assertThat(dropped.sum()).isEqualTo(40);
    }

    @Test
    void itsLossIsNotReported() {
        peer.send(chunk());
        loop.runPendingTasks();
        answer(welcome(N2, CLUSTER));
        last().close().syncUninterruptibly();
        assertThat(disconnected).isEmpty();
        assertThat(main.isOpen()).isTrue();
        pass(10_000);
        assertThat(dialled)
                .as("connections, because there is nothing to send on another")
                .hasSize(2);
    }

    @Test
    void stoppingThePeerClosesBoth() {
        peer.send(chunk());
        loop.runPendingTasks();
        peer.stop();
        assertThat(List.of(main.isOpen(), last().isOpen())).containsExactly(false, false);
    }
}
