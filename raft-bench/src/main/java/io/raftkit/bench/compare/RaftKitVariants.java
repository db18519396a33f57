package io.raftkit.bench.compare;

import io.raftkit.Consistency;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.bench.cluster.DiskStateMachine;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;

/** Contenders that differ from {@link RaftKitLibrary} in one respect, which their name says. */
public final class RaftKitVariants {
    private RaftKitVariants() {}

    /** Applies commands on the event loop that runs Raft, see {@link RaftNodeBuilder#nonBlocking}. */
    public static final class NonBlocking extends RaftKitLibrary {
        /** For {@link java.util.ServiceLoader}. */
        public NonBlocking() {
            super("raftkit-nonblocking", "nonBlocking()");
        }

        @Override
        RaftNodeBuilder tune(RaftNodeBuilder builder) {
            return builder.nonBlocking();
        }
    }

    /** Lets reads run on the thread of the load, see {@link Consistency#onCallingThread}. */
    public static final class OnCaller extends RaftKitLibrary {
        /** For {@link java.util.ServiceLoader}. */
        public OnCaller() {
            super("raftkit-on-caller", "onCallingThread()");
        }

        @Override
        Consistency tune(Consistency consistency) {
            return consistency.onCallingThread();
        }
    }

    /** Never takes a snapshot, so its log grows for as long as the run lasts. */
    public static final class NoSnapshots extends RaftKitLibrary {
        /** For {@link java.util.ServiceLoader}. */
        public NoSnapshots() {
            super("raftkit-no-snapshots", "no snapshots");
        }

        @Override
        RaftNodeBuilder tune(RaftNodeBuilder builder) {
            return builder.config(RaftConfig.builder()
                    .snapshotEntries(Long.MAX_VALUE)
                    .snapshotLogBytes(Long.MAX_VALUE)
                    .build());
        }
    }

    /** Writes through a session. */
    public static final class WithSession extends RaftKitLibrary {
        /** For {@link java.util.ServiceLoader}. */
        public WithSession() {
            super("raftkit-session", "defaults, through a session", Way.SESSION);
        }
    }

    /** Sends requests through a client that is connected with the leader. */
    public static final class WithClient extends RaftKitLibrary {
        /** For {@link java.util.ServiceLoader}. */
        public WithClient() {
            super("raftkit-client", "defaults, through a client", Way.CLIENT);
        }
    }

    /** Keeps its state on disk, in MapDB. */
    public static final class OnMapDb extends RaftKitLibrary {
        /** For {@link java.util.ServiceLoader}. */
        public OnMapDb() {
            super("raftkit-disk", "defaults, state on MapDB");
        }

        @Override
        protected StateMachine stateMachine(Path directory) {
            return new DiskStateMachine(directory);
        }
    }
}
