package io.raftkit.cli.cluster;

import io.raftkit.RaftAccess;
import io.raftkit.cli.terminal.DurationConverter;
import io.raftkit.client.RaftClient;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.LockUse;
import io.raftkit.coordination.Locks;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.UnreachableException;
import io.raftkit.server.setup.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;

/** The group of commands for the locks of raft-coordination. */
@Command(
        name = "lock",
        description = "Lists and revokes locks, semaphores, leaderships and leases. Needs --client.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit lock list --client n1=:7101,n2=:7102,n3=:7103",
            "  raftkit lock revoke lock/billing --client n1=:7101 --machine coordination",
            "",
            "Exit codes: 0 on success, 1 on failure, 2 on wrong usage."
        })
public final class LockCommand {

    /** The option {@code --machine}, which selects the state machine that has the locks. */
    static final class Machine {
        @Option(
                names = "--machine",
                paramLabel = "NAME",
                description = "The name of coordination's state machine, if it is not the first or only one.")
        private @Nullable String name;

        Coordination in(RaftAccess group) throws IOException {
            return Coordination.on(name == null ? group : MemberCommand.parsed(group::machine, name));
        }

        /** Lists the locks. If the query reaches the wrong state machine, any kind of exception may result. */
        List<LockUse> list(RaftAccess access, Locks locks, String prefix) throws IOException {
            try {
                return locks.list(prefix);
            } catch (UnreachableException | NotLeaderException | ReadTimeoutException e) {
                throw e;
            } catch (RuntimeException e) {
                if (access.sessions().isGroupUnknown()) {
                    throw e;
                }
                throw new IOException(
                        "the locks cannot be listed: " + ErrorText.of(e) + ". If coordination runs beside other state"
                                + " machines, name it with --machine",
                        e);
            }
        }
    }

    @Command(
            name = "list",
            description = "Lists the holders of each lock, and its queue.",
            footer = {"", "Example: raftkit lock list leadership/ --client n1=:7101"})
    int list(
            @Mixin Cluster of,
            @Mixin Machine machine,
            @Parameters(defaultValue = "", paramLabel = "PREFIX", description = "Only locks with this name prefix.")
                    String prefix)
            throws IOException {
        List<LockUse> uses;
        try (RaftClient client = of.clientOfGroup();
                Coordination coordination = machine.in(of.groupOf(client))) {
            uses = machine.list(of.groupOf(client), coordination.locks(), prefix);
        }
        Table table = new Table("LOCK", "STATE", "TOKEN", "SINCE", "PROCESS", "LABEL");
        ArrayNode document = Cluster.JSON.createArrayNode();
        for (LockUse use : uses) {
            String state = use.state().name().toLowerCase(Locale.ROOT);
            String since = Objects.toString(use.since(), "");
            table.add(use.lock(), state, use.token() == 0 ? "" : use.token(), since, use.process(), use.label());
            document.addObject()
                    .put("lock", use.lock())
                    .put("state", state)
                    .put("token", use.token())
                    .put("since", since)
                    .put("process", use.process())
                    .put("label", use.label())
                    .put("session", use.session());
        }
        of.print(document, table);
        return 0;
    }

    /** Which holders lose the lock, and how long to wait for them. */
    static final class Revocation {
        @Parameters(paramLabel = "LOCK", description = "As 'lock list' shows it, for instance lock/billing.")
        private String lock = "";

        @Option(names = "--token", paramLabel = "N", description = "Only from the holder with this fencing token.")
        private @Nullable Long token;

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                defaultValue = "30s",
                converter = DurationConverter.class,
                description = "How long to wait for the holders. Default: ${DEFAULT-VALUE}.")
        private Duration timeout = Duration.ZERO;

        boolean concerns(LockUse use) {
            return use.lock().equals(lock) && use.token() != 0 && (token == null || token == use.token());
        }

        int run(Locks locks) throws IOException {
            try {
                return token == null ? locks.revoke(lock, timeout) : locks.revoke(lock, token, timeout);
            } catch (TimeoutException | IllegalArgumentException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    @Command(
            name = "revoke",
            description = "Takes a lock from its holders, and waits until they have lost it. The next waiter gets it.",
            footer = {"", "Example: raftkit lock revoke lock/billing --client n1=:7101"})
    int revoke(@Mixin Cluster in, @Mixin Machine machine, @Mixin Revocation revocation) throws IOException {
        int holders;
        try (RaftClient client = in.clientOfGroup();
                Coordination coordination = machine.in(in.groupOf(client))) {
            // Query first, to verify the state machine: a revoke command sent to the wrong one could stop every node.
            if (machine.list(in.groupOf(client), coordination.locks(), revocation.lock).stream()
                    .noneMatch(revocation::concerns)) {
                throw new IOException(revocation.lock + " has no holder"
                        + (revocation.token == null ? "" : " with the token " + revocation.token)
                        + ": see 'raftkit lock list'. Nothing was changed");
            }
            holders = revocation.run(coordination.locks());
        }
        in.done(
                holders == 0
                        ? revocation.lock + " was released meanwhile"
                        : revocation.lock + " is revoked from " + holders + (holders == 1 ? " holder" : " holders"));
        return 0;
    }
}
