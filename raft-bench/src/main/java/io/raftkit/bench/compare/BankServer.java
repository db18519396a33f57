package io.raftkit.bench.compare;

import java.util.List;

/** Whole servers with the tutorial's bank. */
public class BankServer extends RaftKitServer {
    /** For {@link java.util.ServiceLoader}. */
    public BankServer() {
        this("raftkit-bank", "the tutorial's bank");
    }

    private BankServer(String name, String description) {
        super(name, description, BankApplication::new);
    }

    /** All callers share one client, whatever {@code --clients} says. */
    public static final class WithSharedClient extends BankServer {
        /** For {@link java.util.ServiceLoader}. */
        public WithSharedClient() {
            super("raftkit-bank-shared", "the tutorial's bank, one shared client");
        }

        @Override
        public boolean sharesOneClient() {
            return true;
        }
    }

    /** Servers and clients use the parallel collector instead of G1. */
    public static final class WithParallelCollector extends BankServer {
        /** For {@link java.util.ServiceLoader}. */
        public WithParallelCollector() {
            super("raftkit-bank-parallel", "the tutorial's bank, -XX:+UseParallelGC");
        }

        @Override
        public List<String> jvmOptions() {
            return List.of("-XX:-UseG1GC", "-XX:+UseParallelGC");
        }
    }
}
