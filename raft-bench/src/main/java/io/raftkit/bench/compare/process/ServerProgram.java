package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.RunningServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A server that is a program of its own, and tells its role over HTTP.
 *
 * @param page the URL of the page with the role
 * @param leaderText what this page contains only on the leader
 */
record ServerProgram(String name, Process process, String page, String leaderText) implements RunningServer {
    private static final int TIMEOUT_MILLIS = 5000;

    static Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public boolean isLeader() {
        try {
            URLConnection request = URI.create(page).toURL().openConnection(Proxy.NO_PROXY);
            request.setReadTimeout(TIMEOUT_MILLIS);
            try (InputStream text = request.getInputStream()) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8).contains(leaderText);
            }
        } catch (IOException notServingYet) {
            return false;
        }
    }

    @Override
    public void requireNoFailure() {
        if (!process.isAlive()) {
            throw new IllegalStateException(name + " has ended with exit code " + process.exitValue());
        }
    }

    @Override
    public void close() {
        JvmLauncher.kill(process.toHandle());
    }
}
