package io.raftkit.system.stores;

import io.raftkit.fixtures.Eventually;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.system.consumers.Outcome;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL server of the test's own, in a temporary directory and on a free loopback port. */
final class PostgresServer implements AutoCloseable {
    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final String ACCOUNT = "nobody";

    private final Path directory = Files.createTempDirectory("raftkit-postgres");
    private final int port = LoopbackPorts.next();
    private final Thread cleanUp = new Thread(this::destroy);
    final String password;

    PostgresServer() throws IOException {
        this(null);
    }

    /** Starts a standby of {@code primary}, or without one, a new database. */
    PostgresServer(@Nullable PostgresServer primary) throws IOException {
        password = primary == null ? UUID.randomUUID().toString() : primary.password;
        Runtime.getRuntime().addShutdownHook(cleanUp);
        Path secret = Files.writeString(directory.resolve("password"), password);
        if (IS_ROOT) {
            var account =
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(ACCOUNT);
            Files.setOwner(secret, account);
            Files.setOwner(directory, account);
        }
        if (primary == null) {
            // SCRAM would take most of the time of the contracts, which connect a thousand times.
            run("initdb", "--username=raft", "--pwfile=password", "--auth=md5", "--no-sync", "--no-locale", "-EUTF8");
        } else {
            String source = "--dbname=" + primary.url().substring("jdbc:".length());
            run("pg_basebackup", source, "--write-recovery-conf", "--checkpoint=fast", "--no-sync");
        }
        List<String> settings = List.of(
                "listen_addresses = '127.0.0.1'",
                "port = " + port,
                "unix_socket_directories = ''",
                "fsync = off", // no test cuts the power
                "synchronous_commit = off"); // the stores must override this
        Files.write(directory.resolve("data/postgresql.conf"), settings, StandardOpenOption.APPEND);
        start();
    }

    /** The directory of the server's programs: one of Debian's packages, or one on the PATH. */
    static Optional<Path> programs() {
        File[] versions = Objects.requireNonNullElse(new File("/usr/lib/postgresql").listFiles(), new File[0]);
        String[] path = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1);
        return Stream.concat(
                        Stream.of(versions).map(each -> new File(each, "bin")),
                        Stream.of(path).map(File::new))
                .filter(each -> new File(each, "initdb").canExecute() && new File(each, "postgres").canExecute())
                .map(each -> each.toPath().toAbsolutePath())
                .findFirst();
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?sslmode=disable&user=raft&password=" + password;
    }

    /** A URL that lists this server first, and then {@code other}. */
    String urlWith(PostgresServer other) {
        return url().replace("/postgres?", ",127.0.0.1:" + other.port + "/postgres?");
    }

    void promote() {
        run("pg_ctl", "promote", "--wait");
    }

    void start() {
        run("pg_ctl", "start", "--wait", "--log=server.log");
    }

    void stop() {
        run("pg_ctl", "stop", "--wait", "--mode=fast");
    }

    /** The next start recovers from the write-ahead log. */
    void crash() {
        run("pg_ctl", "stop", "--wait", "--mode=immediate");
    }

    /** Ends the sessions of all stores, and waits until their locks are released. */
    void endSessions() {
        String end = "SELECT count(pg_terminate_backend(pid)) FROM pg_locks WHERE locktype = 'advisory'";
        Eventually.holds("the sessions have ended", () -> execute(end) == 0);
    }

    /** Returns the number that a query selects; 0 for another statement. */
    long execute(String text) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url());
                Statement statement = connection.createStatement()) {
            return statement.execute(text) && statement.getResultSet().next()
                    ? statement.getResultSet().getLong(1)
                    : 0;
        }
    }

    private void run(String program, String... arguments) {
        List<String> command = new ArrayList<>(IS_ROOT ? List.of("/sbin/runuser", "-u", ACCOUNT, "--") : List.of());
        command.add(programs().orElseThrow().resolve(program).toString());
        command.add("--pgdata=data");
        command.addAll(List.of(arguments));
        Path log = directory.resolve("server.log");
        try {
            Outcome outcome =
                    Outcome.of(new ProcessBuilder(command).directory(directory.toFile()), directory.resolve("output"));
            if (outcome.status() != 0) {
                throw new IOException(outcome.printed() + (Files.exists(log) ? Files.readString(log) : ""));
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(command + " has failed", e);
        }
    }

    private void destroy() {
        if (Files.exists(directory.resolve("data/postmaster.pid"))) {
            crash();
        }
        try {
            ServerDirectory.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(cleanUp);
        destroy();
    }
}
