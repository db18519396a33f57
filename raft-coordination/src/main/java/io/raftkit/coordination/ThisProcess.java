package io.raftkit.coordination;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name under which {@link Locks#list} shows this process. */
final class ThisProcess {
    /** The process id and the host, for instance {@code 4711@host1}. */
    static final String NAME = ProcessHandle.current().pid() + "@" + host();

    private ThisProcess() {}

    /** Finds the host name. Uses a DNS lookup only as a last resort, because that can take seconds. */
    private static String host() {
        Path linux = Path.of("/proc/sys/kernel/hostname");
        String windows = System.getenv("COMPUTERNAME");
        try {
            if (Files.isReadable(linux)) {
                return Files.readAllLines(linux).stream().findFirst().orElse("");
            }
            return windows != null ? windows : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "unknown";
        }
    }
}
