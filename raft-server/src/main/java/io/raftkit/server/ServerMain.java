package io.raftkit.server;

import io.raftkit.error.StorageException;
import io.raftkit.error.TransportException;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.settings.TextSources;
import io.raftkit.server.setup.ErrorText;
import java.util.List;

/** Runs a server as a program. No other class of a library prints, or ends the JVM. */
final class ServerMain {
    private ServerMain() {}

    @SuppressWarnings("SystemExitOutsideMain")
    static void run(RaftServerBuilder builder, String... arguments) throws InterruptedException {
        if (TextSources.asksForHelp(List.of(arguments))) {
            System.out.println(Settings.help());
            return;
        }
        RaftServer server;
        try {
            server = builder.arguments(arguments).start();
        } catch (IllegalArgumentException | StorageException | TransportException refusal) {
            String advice = refusal instanceof IllegalArgumentException ? "; see --help" : "";
            System.err.println("error: " + ErrorText.of(refusal) + advice);
            System.exit(1);
            return;
        }
        server.await();
    }
}
