package io.raftkit.bench.scenario;

import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures snapshots of a bank with a declared state ({@link DeclaredStateMachine}), on a node that goes on with
 * deposits to random accounts. The first snapshot measures how long commands pause. Heap growth is measured in a second
 * one, because that takes full garbage collections, which stop all threads. The log is in memory, so that no sync
 * counts as a pause.
 */
@Command(name = "declared-state", description = "Measures the pause and the heap for a snapshot of a large bank.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class DeclaredStateCommand implements Callable<Integer> {
    private static final Protocol<Deposit, String, String> PROTOCOL =
            new Protocol<>(JsonCodec.of(Deposit.class), Codec.TEXT, Codec.TEXT);
    private static final int ACCOUNTS_PER_COMMAND = 10_000;
    private static final long NANOS_BETWEEN_DEPOSITS = 100_000;
    private static final long BYTES_BETWEEN_SAMPLES = 32 << 20;

    @Parameters(index = "0", paramLabel = "DIR", description = "For the snapshots. It must not exist.")
    private Path directory;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ACCOUNTS",
            converter = Positive.class,
            description = "Accounts of the bank.")
    private int accounts = 5_000_000;

    private final SplittableRandom random = new SplittableRandom(1);

    record Deposit(int firstAccount, int accounts) {}

    private static final class Bank extends DeclaredStateMachine<Deposit, String, String, PersistentMap<String, Long>> {
        final AtomicLong peakBytes = new AtomicLong();
        volatile boolean measuresHeap;
        volatile long captureNanos;

        Bank() {
            super(PersistentMap.empty());
        }

        @Override
        public String apply(ApplyContext context, Deposit deposit) {
            for (int i = 0; i < deposit.accounts(); i++) {
                String account = "account" + (deposit.firstAccount() + i);
                setState(state().with(account, state().getOrDefault(account, 0L) + 1000));
            }
            return "";
        }

        @Override
        public String query(String account) {
            return String.valueOf(state().get(account));
        }

        @Override
        public Capture capture() {
            long begun = System.nanoTime();
            Capture capture = super.capture();
            captureNanos = System.nanoTime() - begun;
            return !measuresHeap
                    ? capture
                    : target -> {
                        capture.writeTo(sampling(target));
                        sampleHeap();
                        capture.close();
                    };
        }

        private OutputStream sampling(OutputStream target) {
            return new FilterOutputStream(target) {
                private long written;

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    target.write(bytes, offset, length);
                    written += length;
                    if (written >= BYTES_BETWEEN_SAMPLES) {
                        written = 0;
                        sampleHeap();
                    }
                }
            };
        }

        private void sampleHeap() {
            peakBytes.accumulateAndGet(Heap.liveBytes(), Math::max);
        }
    }

    @Override
    public Integer call() throws IOException {
        Bank bank = new Bank();
        try (RaftNode node = start(bank);
                var client = PROTOCOL.client(node)) {
            for (int first = 0; first < accounts; first += ACCOUNTS_PER_COMMAND) {
                client.propose(new Deposit(first, Math.min(ACCOUNTS_PER_COMMAND, accounts - first)))
                        .join();
            }
            deposit(client, count -> count < Math.min(accounts, 20_000)); // warm-up
            System.out.printf(Locale.ROOT, "%d accounts, %d MiB of heap%n", accounts, Heap.liveBytes() >> 20);
            System.out.println("without a snapshot: " + deposit(client, count -> count < Math.min(accounts, 5000)));
            System.out.println("during a snapshot: " + snapshot(node, client));
            System.out.printf(Locale.ROOT, "pause for the capture: %.2f ms%n", bank.captureNanos / 1e6);

            long before = Heap.liveBytes();
            bank.measuresHeap = true;
            snapshot(node, client);
            long growth = bank.peakBytes.get() - before;
            System.out.printf(Locale.ROOT, "heap growth: %d MiB, %.1f %%%n", growth >> 20, 100.0 * growth / before);
        }
        return 0;
    }

    private RaftNode start(Bank bank) throws IOException {
        NodeId id = NodeId.of("n1");
        return RaftNode.builder()
                .id(id)
                .members("n1=memory:1")
                .stateMachine(PROTOCOL.stateMachine(bank))
                .log(new MemoryLogStore())
                .snapshots(FileSnapshotStore.open(Files.createDirectory(directory)))
                .transport(new MemoryNetwork().transport(id))
                .build()
                .start();
    }

    private String snapshot(RaftNode node, TypedClient<Deposit, String, String> client) {
        CompletableFuture<?> snapshot = node.snapshot();
        String deposits = deposit(client, count -> !snapshot.isDone());
        snapshot.join();
        return deposits;
    }

    /** Makes one deposit after the other, and describes their latency. */
    private String deposit(TypedClient<Deposit, String, String> client, IntPredicate goesOn) {
        long begun = System.nanoTime();
        long longest = 0;
        int count = 0;
        do {
            long sent = System.nanoTime();
            client.propose(new Deposit(random.nextInt(accounts), 1)).join();
            longest = Math.max(longest, System.nanoTime() - sent);
            LockSupport.parkNanos(NANOS_BETWEEN_DEPOSITS);
        } while (goesOn.test(++count));
        return String.format(
                Locale.ROOT,
                "%d deposits in %.1f s, the slowest in %.1f ms",
                count,
                (System.nanoTime() - begun) / 1e9,
                longest / 1e6);
    }
}
