package io.raftkit.consensus;

import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.endpoints;
import static io.raftkit.consensus.Given.entry;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.Suffrage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the core of one server, {@code n1}. The test plays its peers, its disk and its clock. */
final class TestCore {
    static final NodeId N1 = NodeId.of("n1");
    static final NodeId N2 = NodeId.of("n2");
    static final NodeId N3 = NodeId.of("n3");
    static final NodeId N4 = NodeId.of("n4");
    static final NodeId N5 = NodeId.of("n5");

    /** The clock's value at the start of every test. */
    static final long START = 1_000_000_000L;

    private final RaftCore core;
    private final int members;
    private long now;

    /** In milliseconds since 1970; unknown unless the test sets it. */
    private long wallClock;

    private long lastWrite;
    private long latestRound;
    private List<Effect> recovery = List.of();

    private TestCore(RaftCore core, int members, long now) {
        this.core = core;
        this.members = members;
        this.now = now;
    }

    /** Describes {@code n1} in a cluster of {@code n1, n2, ...}. Its log contains only the configuration. */
    static Setup of(int members) {
        return new Setup(members);
    }

    /** The state of the disk when the server starts. */
    static final class Setup {
        private final int members;
        private RaftConfig config = RaftConfig.DEFAULTS;
        private long[] terms = {1};
        private @Nullable HardState hardState;
        private long base;
        private @Nullable Snapshot snapshot;
        private Incarnation incarnation = Given.incarnation("n1");
        private @Nullable Incarnation former;
        private long draw;
        private boolean withholdsVersion;
        private MemberPolicy policy = MemberPolicy.NONE;
        private List<Endpoint> known;
        private @Nullable Suffrage joinAs;
        private String address = "";
        private Levels levels = Levels.NONE;
        private HostHeartbeats beats = HostHeartbeats.NONE;
        private final Map<Integer, Configuration> configurations = new TreeMap<>();

        private Setup(int members) {
            this.members = members;
            this.known = endpoints(members);
        }

        /** The members as configured by the user. */
        Setup configuredMembers(List<String> endpoints) {
            known = endpoints.stream().map(Endpoint::parse).toList();
            return this;
        }

        /** Stores this configuration in the entry at {@code index}. */
        Setup configuration(int index, Configuration configuration) {
            configurations.put(index, configuration);
            terms = index > terms.length ? Arrays.copyOf(terms, index) : terms;
            Arrays.fill(terms, 0, index, terms[0]);
            return this;
        }

        /** Others reach the server at this address. */
        Setup reachableAt(String reachable) {
            address = reachable;
            return this;
        }

        /** What the server understands. */
        Setup understands(Levels value) {
            levels = value;
            return this;
        }

        /** Runs the server on a host that receives these beats. */
        Setup hosted(HostHeartbeats received) {
            beats = received;
            return this;
        }

        /** Lets the server join an existing cluster. */
        Setup joins(Suffrage suffrage) {
            joinAs = suffrage;
            return this;
        }

        /** The terms of the log's entries. The first entry is always the configuration. */
        Setup log(long... termsOfEntries) {
            terms = termsOfEntries;
            return this;
        }

        Setup term(long term) {
            hardState = new HardState(term, null);
            return this;
        }

        Setup vote(long term, NodeId votedFor) {
            hardState = new HardState(term, votedFor);
            return this;
        }

        Setup compactedTo(long index) {
            base = index;
            return this;
        }

        Setup snapshot(String lastIncluded) {
            snapshot = Given.snapshot(lastIncluded, members);
            return this;
        }

        Setup config(RaftConfig.Builder builder) {
            config = builder.build();
            return this;
        }

        /** Adds a snapshot. The configuration is the entry before the last one that the snapshot covers. */
        Setup snapshot(String lastIncluded, Configuration configuration) {
            LogId last = at(lastIncluded);
            snapshot = new Snapshot(new SnapshotMetadata(last, last.index() - 1, configuration, 0), 0, 0);
            return this;
        }

        Setup incarnation(Incarnation other) {
            incarnation = other;
            return this;
        }

        /** The log replaces a damaged one of this incarnation. */
        Setup replacing(Incarnation damaged) {
            former = damaged;
            return this;
        }

        /** The value that the random generator always returns; 0 for the shortest election timeout. */
        Setup randomValue(long number) {
            draw = number;
            return this;
        }

        Setup withholdsVersion() {
            withholdsVersion = true;
            return this;
        }

        Setup uses(MemberPolicy value) {
            policy = value;
            return this;
        }

        /** Starts as a node does, with a roll call. */
        TestCore restart(boolean hasDroppedWrite) {
            return start(core -> core.distrustLog(hasDroppedWrite));
        }

        /** Starts the server and performs the effects of recovery. */
        TestCore start() {
            return start(_ -> {});
        }

        private TestCore start(Consumer<RaftCore> beforeFirstStep) {
            RecoveredState state = new RecoveredState(recovered(), snapshot, known, joinAs, address, levels, beats);
            CoreSettings settings = new CoreSettings(config, policy, withholdsVersion, false, 1);
            TestCore started = new TestCore(RaftCore.recover(N1, settings, state, () -> draw, START), members, START);
            beforeFirstStep.accept(started.core);
            started.recovery = started.ticks();
            return started;
        }

        private RecoveredLog recovered() {
            LogId start = base == 0 ? LogId.ZERO : new LogId(terms[(int) base - 1], base);
            RecoveredLog.Scan scan = new RecoveredLog.Scan(incarnation, start);
            if (former != null) {
                scan.follows(former);
            }
            for (long index = base + 1; index <= terms.length; index++) {
                LogId id = new LogId(terms[(int) index - 1], index);
                Configuration configuration = configurations.get((int) index);
                scan.append(
                        configuration != null
                                ? LogEntry.of(id, EntryType.CONFIGURATION, 0, configuration.encode())
                                : index == 1 ? Given.bootstrapEntry(id, members) : entry(id));
            }
            long lastTerm = terms.length == 0 ? 0 : terms[terms.length - 1];
            scan.hardState(hardState == null ? new HardState(lastTerm, null) : hardState);
            return scan.finish();
        }
    }

    /** The effects of recovery. */
    List<Effect> recovery() {
        return recovery;
    }

    List<Effect> steps(Input input) {
        List<Effect> effects = core.step(input, new ClockReading(now, wallClock));
        for (Effect effect : effects) {
            if (effect instanceof Effect.Persist persist) {
                lastWrite = persist.sequence();
            } else if (effect instanceof Effect.ResetLog reset) {
                lastWrite = reset.sequence();
            } else if (effect instanceof Effect.Replicate replicate) {
                latestRound = replicate.round();
            }
        }
        return effects;
    }

    List<Effect> receives(NodeId from, Message message) {
        return steps(new Input.Receive(from, Given.signed(from, message)));
    }

    /** Reports all writes so far as durable. */
    List<Effect> persistsEverything() {
        return persists(lastWrite);
    }

    List<Effect> persists(long sequence) {
        return steps(new Input.Persisted(sequence));
    }

    long lastWrite() {
        return lastWrite;
    }

    /** The round of the latest entries and heartbeats. */
    long latestRound() {
        return latestRound;
    }

    List<Effect> ticks() {
        return steps(new Input.Tick());
    }

    /** Advances the clock to the deadline. */
    List<Effect> timesOut() {
        now = Math.max(now, core.deadline());
        return ticks();
    }

    /** Advances the clock without a step. */
    TestCore after(long milliseconds) {
        now += milliseconds * 1_000_000;
        return this;
    }

    /** Sets the wall clock, which otherwise stays as it is. */
    TestCore wallClock(long millis) {
        wallClock = millis;
        return this;
    }

    /** Milliseconds until the deadline. */
    long millisUntilDeadline() {
        return (core.deadline() - now) / 1_000_000;
    }

    List<Effect> proposes(String... commands) {
        List<Proposal> proposals = new ArrayList<>();
        for (String command : commands) {
            proposals.add(Given.proposal(command));
        }
        return steps(new Input.Propose(proposals));
    }

    List<Effect> reads(RequestId... requests) {
        return steps(new Input.Read(List.of(requests), false));
    }

    /** Requests a transfer to {@code target}, or to the best voter if it is null. */
    List<Effect> transfersTo(@Nullable NodeId target) {
        return steps(new Input.TransferLeadership(Given.TRANSFER, target));
    }

    /** Requests these members, based on the configuration in force. */
    List<Effect> changesTo(Configuration target) {
        return steps(new Input.ChangeMembership(Given.CHANGE, target, status().configurationIndex()));
    }

    /** Receives the request of this server to be added to the active configuration. */
    List<Effect> isAskedToAdd(Member applicant) {
        return receives(applicant.id(), new Message.Join(applicant).expecting(status().configurationIndex()));
    }

    /** Times out and receives pre-votes from all others: requests votes as soon as its term is durable. */
    List<Effect> campaigns() {
        timesOut();
        long next = status().term() + 1;
        List<Effect> effects = new ArrayList<>();
        others().forEach(other -> effects.addAll(receives(other, Given.preVote(next, true))));
        return effects;
    }

    /** Campaigns; its term becomes durable. */
    TestCore becomesCandidate() {
        campaigns();
        persistsEverything();
        return this;
    }

    /** Wins an election. Returns the effects of the deciding vote. */
    List<Effect> wins() {
        becomesCandidate();
        List<Effect> effects = new ArrayList<>();
        others().limit(members / 2).forEach(other -> effects.addAll(receives(other, Given.vote(status().term()))));
        return effects;
    }

    /** Wins an election; its first entry becomes durable on all servers. */
    TestCore leads() {
        wins();
        persistsEverything();
        others().forEach(this::acknowledgesEverything);
        return this;
    }

    /** {@code follower} acknowledges all entries of the leader. */
    List<Effect> acknowledgesEverything(NodeId follower) {
        NodeStatus status = status();
        return receives(follower, Given.accepted(status.term(), new LogId(status.term(), status.lastIndex())));
    }

    /** All entries become durable here and on these followers. */
    List<Effect> commitsWith(NodeId... followers) {
        List<Effect> effects = new ArrayList<>(persistsEverything());
        for (NodeId follower : followers) {
            effects.addAll(acknowledgesEverything(follower));
        }
        return effects;
    }

    Stream<NodeId> others() {
        return Given.ids(members).filter(id -> !id.equals(N1));
    }

    void shouldNotLead() {
        core.setBehind(true);
    }

    boolean isQuiet() {
        return core.isQuiet();
    }

    /** The clock, in nanoseconds. */
    boolean trustsLog() {
        return core.trustsLog();
    }

    List<NodeId> awaitedVoters() {
        return core.awaitedVoters();
    }

    long committedAt() {
        return core.committedAt();
    }

    long now() {
        return now;
    }

    NodeStatus status() {
        return core.status(0);
    }

    /** The entry that the leader appends at {@code id} for {@code command}. */
    static LogEntry command(String id, String command) {
        return LogEntry.of(at(id), EntryType.COMMAND, 0, Bytes.utf8(command));
    }

    static LogEntry noOp(String id) {
        return LogEntry.of(at(id), EntryType.NO_OP, 0, Bytes.EMPTY);
    }
}
