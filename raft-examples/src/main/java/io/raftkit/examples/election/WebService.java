package io.raftkit.examples.election;

import com.sun.net.httpserver.HttpServer;
import io.raftkit.coordination.Coordination;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * One of three instances of a web service. All answer requests, and one of them does the work that must not be done
 * twice. {@link ElectionCommand} starts them.
 */
final class WebService {
    private static volatile boolean works;

    private WebService() {}

    /**
     * Runs until the process is stopped, or its standard input ends.
     *
     * @param arguments the id of this instance, its port for HTTP, a directory, and the cluster as {@code id=address}
     */
    public static void main(String[] arguments) throws IOException {
        String self = arguments[0];
        Coordination coordination = Coordination.start(
                Path.of(arguments[2]),
                NettyTransport.create(), // on loopback addresses; see docs/operations/SECURITY.md for others
                self,
                Arrays.copyOfRange(arguments, 3, arguments.length));
        Runtime.getRuntime().addShutdownHook(new Thread(coordination::close)); // another instance takes over

        coordination.leadership("worker", self).whileLeading(leadership -> {
            works = true;
            try {
                while (leadership.isSurelyMine()) {
                    TimeUnit.MILLISECONDS.sleep(10); // the work; its target should check leadership.token()
                }
            } finally {
                works = false;
            }
        });

        int port = Integer.parseInt(arguments[1]);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> {
            byte[] answer = (self + (works ? " works" : " waits")).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(answer);
            }
        });
        server.start();

        System.in.transferTo(OutputStream.nullOutputStream());
        System.exit(0);
    }
}
