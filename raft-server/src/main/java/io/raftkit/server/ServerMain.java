package io.raftkit.server;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.StorageException;
import io.raftkit.error.TransportException;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.settings.TextSources;
import io.raftkit.server.setup.ErrorText;
import java.util.List;

/** Runs a server as a program. This is the only library class that prints to the console or exits the JVM. */
final class ServerMain {
    private ServerMain() {}

    static void run(RaftServerBuilder builder, String... arguments) throws InterruptedException {
        if (TextSources.asksForHelp(List.of(arguments))) {
            System.out.println(Settings.help());
            if (System.out.checkError()) {
                exit("the output could not be written");
            }
            return;
        }
        try {
            builder.arguments(arguments).start().await();
        } catch (IllegalArgumentException | InvalidRequestException | StorageException | TransportException refusal) {
            String advice = refusal instanceof IllegalArgumentException ? "; see --help" : "";
            exit(ErrorText.of(refusal) + advice);
        } catch (NodeStoppedException stopped) {
            // A node whose version is too old for its cluster stops itself, perhaps only after start() has returned.
            if (!(stopped.getCause() instanceof InvalidRequestException)) {
                throw stopped;
            }
            exit(ErrorText.of(stopped));
        }
    }

    @SuppressWarnings("SystemExitOutsideMain")
    private static void exit(String reason) {
        System.err.println("error: " + reason);
        System.exit(1);
    }
}
