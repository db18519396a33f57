package io.raftkit.bench.peers;

import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import java.util.List;

/** Aeron Cluster, with UDP and the log as a recording of its archive. It supports only writes. */
public final class AeronLibrary implements RaftLibrary {
    @Override
    public String name() {
        return "aeron";
    }

    @Override
    public Settings settings() {
        return new Settings(
                "Aeron Cluster 1.51.0",
                "recording of Aeron Archive, fileSyncLevel 2: FileChannel.force(true) for each block",
                "Aeron over UDP, buffers in " + AeronDirectory.PARENT,
                "neither entries nor messages (default)",
                "fileSyncLevel 2 for archive and consensus module (0: no sync at all), SHARED threads (DEDICATED),"
                        + " every thread backs off to 100 us (1 ms), no snapshots; commands through an AeronCluster"
                        + " client over UDP in the leader's process");
    }

    @Override
    public List<String> jvmOptions() {
        // Agrona uses the JDK's internal Unsafe.
        return List.of("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
    }

    @Override
    public boolean worksThroughProxy() {
        return false;
    }

    @Override
    public Member start(MemberConfig config) {
        return new AeronMember(new AeronEndpoints(config));
    }
}
