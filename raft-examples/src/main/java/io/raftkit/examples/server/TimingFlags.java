package io.raftkit.examples.server;

import io.raftkit.cli.terminal.DurationConverter;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The flags that decide how soon an unresponsive leader is replaced. */
final class TimingFlags {
    /** A longer election timeout is rejected, because its unit is probably wrong. */
    private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofMinutes(60);

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "A follower waits one to two times this for a silent leader, such as 500ms or 3s. Raise it"
                    + " if pauses or slow links cause elections. Default: 1s.")
    private Duration electionTimeout = RaftConfig.DEFAULTS.electionTimeout();

    @Option(
            names = "--heartbeat-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "The time between the heartbeats of a leader, at most a third of the election timeout."
                    + " Default: 100ms.")
    private Duration heartbeatInterval = RaftConfig.DEFAULTS.heartbeatInterval();

    /**
     * The default settings with these times.
     *
     * @throws ParameterException if a time is out of range, or the two do not fit together
     */
    RaftConfig config(CommandLine command) {
        if (electionTimeout.compareTo(MAX_ELECTION_TIMEOUT) > 0) {
            throw new ParameterException(
                    command, "--election-timeout must be at most " + MAX_ELECTION_TIMEOUT.toMinutes() + "m");
        }
        try {
            return RaftConfig.builder()
                    .electionTimeout(electionTimeout)
                    .heartbeatInterval(heartbeatInterval)
                    .build();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    command, "change --election-timeout or --heartbeat-interval: " + e.getMessage(), e);
        }
    }
}
