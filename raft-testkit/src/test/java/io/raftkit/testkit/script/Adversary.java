package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.ServerRole;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Turns {@link Move}s into commands. It keeps to the assumptions of GUARANTEES.md: no message arrives twice, and only
 * a minority of the voters lose their disks.
 */
final class Adversary {
    /** The rounds of an exchange that an election takes. Its first commit takes two more. */
    private static final int ROUNDS_TO_WIN = 4;

    private static final int[] ROUNDS = {1, 2, 2, 3, 4, 6, 0, 0, 0};
    private static final int[] ROUNDS_OF_ELECTION = {2, 3, 4, 4, 4, 5, 5, 6, 7, 0, 0};
    private static final int[] QUARTER_TIMEOUTS = {1, 1, 1, 2, 4, 9, 12, 36};

    private final ExploredCluster explored;
    private final Opening opening;
    private final Groups groups;
    private RandomGenerator random = new SplittableRandom(0);

    Adversary(ExploredCluster explored, Opening opening) {
        this.explored = explored;
        this.opening = opening;
        this.groups = new Groups(explored, opening);
    }

    void make(Move move) {
        random = new SplittableRandom(move.seed());
        explored.beginBlock();
        switch (move.kind()) {
            case EXCHANGE -> at(ScriptedServer::isUp, this::exchangeAround);
            case ELECT -> at(server -> true, this::elect);
            case CHANGE -> at(ScriptedServer::leads, this::change);
            case RUN -> at(ScriptedServer::isUp, this::run);
            case DELIVER -> select(explored.cluster.network().underWay(), "deliver");
            case TIME_OUT -> at(leaderOrAny(), this::timeOut);
            case PASS -> at(ScriptedServer::isUp, this::pass);
            case PARTITION -> groups.partition(random);
            case CUT -> at(ScriptedServer::isUp, this::cut);
            case DROP -> select(explored.cluster.network().underWay(), "drop");
            case HOLD -> at(leaderOrAny(), this::hold);
            case RELEASE -> select(explored.cluster.network().held(), "release");
            case CRASH -> at(leaderOrAny(), this::crash);
            case START -> start(explored.names.get(random.nextInt(explored.names.size())));
            case WIPE -> at(this::mayLoseItsDisk, this::wipe);
            case LOSE -> at(server -> mayLoseEntries(), victim -> new LostTail(explored, victim).play(random));
            case HANG -> at(ScriptedServer::isWorking, this::hang);
            case SYNC ->
                at(server -> server.isUp() && (server.running().isWriting() || !server.isWorking()), this::sync);
            case SNAPSHOT -> at(leaderOrAny(), this::snapshot);
            case DOWNLOAD -> download();
            case PROPOSE -> at(ScriptedServer::leads, this::propose);
            case READ -> at(leaderOrAny(), this::read);
            case TRANSFER -> at(ScriptedServer::leads, this::transfer);
            case HINT -> at(ScriptedServer::isUp, this::hint);
        }
    }

    private void at(Predicate<ScriptedServer> condition, Consumer<ScriptedServer> action) {
        explored.any(random, condition).ifPresent(action);
    }

    private Predicate<ScriptedServer> leaderOrAny() {
        return random.nextBoolean() ? ScriptedServer::leads : ScriptedServer::isUp;
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    private int draw(int[] values) {
        return values[random.nextInt(values.length)];
    }

    private void exchangeAround(ScriptedServer actor) {
        exchange(draw(ROUNDS), groups.around(actor, random));
    }

    /** With 0 rounds, until nothing is left to do. */
    private void exchange(int rounds, List<ScriptedServer> group) {
        explored.command(rounds == 0 ? List.of("stabilize") : List.of("exchange", rounds), group);
        if (random.nextBoolean()) {
            explored.dropAll();
        }
    }

    /** A group forgets its leader, and the candidate times out. The election may be cut off at any stage. */
    private void elect(ScriptedServer candidate) {
        if (!candidate.isUp()) {
            explored.command("restart", candidate);
        }
        List<ScriptedServer> group = groups.around(candidate, random);
        if (random.nextBoolean()) {
            explored.dropAll();
        }
        boolean deposes = !oneIn(4);
        for (ScriptedServer server : group) {
            if (server.leads() && (deposes || server == candidate)) {
                explored.command("pass", server, Opening.TIMEOUT);
                explored.command("tick", server);
            }
        }
        List<ScriptedServer> voters = group.stream()
                .filter(each -> each != candidate && each.isUp() && !each.leads())
                .toList();
        if (!voters.isEmpty() && !explored.cluster.settings().hasOneTime()) {
            explored.command("forget", voters);
        }
        explored.command("campaign", candidate);
        if (candidate.status().role() == ServerRole.FOLLOWER) { // it was quiet, or bound by a lease
            explored.command("campaign", candidate);
        }
        if (oneIn(4)) {
            explored.command("exchange", ROUNDS_TO_WIN, group);
            reachOnlyOne(candidate);
        } else {
            exchange(draw(ROUNDS_OF_ELECTION), group);
        }
    }

    /** The latest entries of a leader reach one other server, which need not be a voter. */
    private void reachOnlyOne(ScriptedServer leader) {
        at(server -> server != leader && server.isUp(), other -> explored.command("stabilize", leader, other));
        explored.dropAll();
    }

    /** Changes the members, sometimes under load. Like an operator, it often removes a server that is cut off. */
    private void change(ScriptedServer leader) {
        List<ScriptedServer> group = groups.around(leader, random);
        if (oneIn(5)) { // first, because each step can end an expired change, and so alter the configuration
            explored.command("propose", leader, "x", "y", "z");
        }
        MemberChanges changes = new MemberChanges(explored, leader.status().configuration(), random);
        List<String> words = oneIn(5) ? changes.removalOutside(group) : changes.draw(opening.hasLeases);
        if (words.isEmpty()) {
            return;
        }
        explored.command("change", leader, words);
        switch (random.nextInt(9)) {
            case 0, 1, 2 -> explored.command("run", Opening.TIMEOUT / 2, group);
            case 3, 4 -> explored.command("run", Opening.TIMEOUT, group, "until", "change");
            case 5 -> exchange(draw(ROUNDS), group);
            case 6 -> exchange(1, List.of(leader));
            case 7 -> reachOnlyOne(leader);
            default -> {}
        }
    }

    private void run(ScriptedServer actor) {
        int millis = draw(QUARTER_TIMEOUTS) * Opening.TIMEOUT / 4;
        explored.command(
                "run", millis, groups.around(actor, random), oneIn(3) ? List.of("until", "change") : List.of());
    }

    /** Applies the verb to the oldest message of one link, to all of the link, or to all of one sender. */
    private void select(List<InFlight> messages, String verb) {
        int choice = random.nextInt(Integer.MAX_VALUE);
        List<InFlight> deliverable = messages.stream()
                .filter(each -> explored.server(each.to().value()).isPresent())
                .toList();
        if (deliverable.isEmpty()) {
            return;
        }
        InFlight one = deliverable.get(choice % deliverable.size());
        List<Object> link = List.of(one.to(), "from", one.from());
        int form = random.nextInt(5);
        if (form == 0) {
            explored.command(verb, link, 1);
        } else if (form == 1 && !verb.equals("deliver")) {
            explored.command(verb, "from", one.from());
        } else {
            if (form == 2 && verb.equals("deliver")) {
                explored.command("reverse", link);
            }
            explored.command(verb, link);
        }
        if (verb.equals("release")) {
            explored.command("deliver", link);
        }
    }

    /** Delays messages. If none is in flight, the server first causes some. */
    private void hold(ScriptedServer server) {
        if (explored.cluster.network().underWay().isEmpty()) {
            explored.command(server.leads() ? "heartbeat" : "campaign", server);
            explored.command("exchange", random.nextInt(ROUNDS_TO_WIN), groups.around(server, random));
        }
        select(explored.cluster.network().underWay(), "hold");
    }

    private void timeOut(ScriptedServer server) {
        explored.command(server.leads() ? "heartbeat" : "campaign", server);
        maybeExchangeAround(server);
    }

    private void maybeExchangeAround(ScriptedServer actor) {
        if (!oneIn(3)) {
            exchangeAround(actor);
        }
    }

    private void pass(ScriptedServer actor) {
        List<ScriptedServer> clocks =
                explored.cluster.settings().hasOneTime() ? List.of(actor) : groups.around(actor, random);
        explored.command("pass", clocks, (1 + random.nextInt(8)) * Opening.TIMEOUT / 4);
    }

    /** Cuts links in one direction, or heals all. */
    private void cut(ScriptedServer server) {
        List<ScriptedServer> reached = groups.around(server, random);
        List<ScriptedServer> others = explored.servers(each -> !reached.contains(each));
        if (others.isEmpty() || oneIn(3)) {
            explored.command("heal");
        } else {
            explored.command("cut", random.nextBoolean() ? List.of(server, ">", others) : List.of(others, ">", server));
        }
    }

    /** Crashes one server or, as a power failure does, several. Most start again at once. */
    private void crash(ScriptedServer first) {
        boolean isOne = !oneIn(4);
        List<ScriptedServer> crashing = groups.around(first, random).stream()
                .filter(each -> isOne ? each == first : each.isUp())
                .toList();
        boolean keepsWrites = random.nextBoolean() && isStoring(first);
        explored.command("crash", crashing, keepsWrites ? List.of("keeping", random.nextInt(3)) : List.of());
        List<ScriptedServer> others = explored.servers(ScriptedServer::isUp);
        if (oneIn(3) && !others.isEmpty()) {
            explored.command("disconnect", others, first);
        }
        if (!oneIn(4)) {
            explored.command("restart", crashing);
        }
    }

    private void start(String name) {
        if (explored.server(name).isPresent()) {
            at(server -> !server.isUp(), server -> explored.command("restart", server));
        } else if (explored.committed().isPresent()) {
            List<String> others =
                    explored.names.stream().filter(each -> !each.equals(name)).toList();
            explored.command(
                    switch (random.nextInt(5)) {
                        case 0 -> List.of("new", name, "of", explored.names);
                        case 1 -> List.of("join", name);
                        case 2 -> List.of("join", name, others, "observer");
                        default -> List.of("join", name, others);
                    });
        }
    }

    /** Only the roll call lets a cluster survive that. */
    private boolean mayLoseEntries() {
        return explored.cluster.settings().distrustsLogs();
    }

    /** Whether the others are a majority of the committed configuration, and of each that a server uses or has stored. */
    private boolean mayLoseItsDisk(ScriptedServer server) {
        if (explored.servers().stream().anyMatch(each -> each.hasForgotten() || each.hasOpenLoss())) {
            return false;
        }
        Stream<Configuration> ofServers = explored.servers().stream()
                .flatMap(each -> Stream.of(
                        each.disk().durableConfiguration(),
                        each.isUp() ? each.status().configuration() : null))
                .filter(Objects::nonNull);
        return Stream.concat(explored.committed().stream(), ofServers)
                .allMatch(each -> explored.cluster.servers().areMajority(each, other -> other != server));
    }

    private void wipe(ScriptedServer server) {
        if (server.isUp()) {
            explored.command("crash", server);
        }
        if (explored.committed().isEmpty()) {
            explored.command("wipe", server);
            explored.command("restart", server);
            return;
        }
        explored.command("wipe", server, oneIn(4) ? List.of("log") : List.of());
        explored.command("restart", server, random.nextBoolean() ? "of" : "joining", explored.names);
        if (random.nextBoolean()) { // the leader re-adds it after a minute
            explored.command("run", 9 * Opening.TIMEOUT, random.nextBoolean() ? List.of("until", "change") : List.of());
        }
    }

    /** A disk hangs. Often, the others then commit a change, and the leader reaches only this server afterwards. */
    private void hang(ScriptedServer server) {
        explored.command("hang", server);
        if (random.nextBoolean()) {
            at(leader -> leader != server && leader.leads(), leader -> {
                change(leader);
                explored.command("stabilize");
                explored.command("run", draw(QUARTER_TIMEOUTS) * Opening.TIMEOUT / 4, leader, server);
            });
        }
    }

    private static boolean isStoring(ScriptedServer server) {
        return server.running().isWriting() || server.disk().isReceiving();
    }

    private void sync(ScriptedServer server) {
        if (server.running().isWriting() && (server.isWorking() || random.nextBoolean())) {
            explored.command("persist", server, random.nextBoolean() ? List.of(1) : List.of());
        } else {
            explored.command("resume", server);
        }
    }

    private void snapshot(ScriptedServer actor) {
        (random.nextBoolean() ? List.of(actor) : groups.around(actor, random)).forEach(this::snapshotIfDue);
    }

    private void snapshotIfDue(ScriptedServer server) {
        if (server.isUp() && server.status().commitIndex() > server.status().snapshotIndex()) {
            explored.command("snapshot", server);
        }
    }

    /** Completes a transfer of a snapshot, after beginning one if there is none. */
    private void download() {
        if (explored.servers(server -> server.disk().isReceiving()).isEmpty()) {
            at(
                    ScriptedServer::leads,
                    leader -> at(other -> other != leader && other.isUp(), other -> offer(leader, other)));
            if (random.nextBoolean()) {
                return;
            }
        }
        at(server -> server.disk().isReceiving(), receiver -> {
            if (random.nextBoolean()) {
                at(other -> other != receiver && other.isUp() && !other.leads(), other -> overtake(other, receiver));
            }
            explored.command("download", receiver);
        });
    }

    /** A new leader repairs the log of a server that is receiving a snapshot, and may be cut off at any stage. */
    private void overtake(ScriptedServer candidate, ScriptedServer receiver) {
        List<ScriptedServer> followers = explored.servers(each -> each.isUp() && !each.leads());
        if (!explored.cluster.settings().hasOneTime()) {
            explored.command("forget", followers);
        }
        explored.command("campaign", candidate);
        explored.command("exchange", ROUNDS_TO_WIN, followers);
        explored.command("exchange", 1 + random.nextInt(8), candidate, receiver);
    }

    /** A leader commits without one server, compacts its log, and offers that server a snapshot. */
    private void offer(ScriptedServer leader, ScriptedServer lagging) {
        explored.command("stall", lagging);
        explored.command("propose", leader, "x");
        explored.command("exchange", 2, explored.servers(each -> each != lagging && each.isUp()));
        explored.dropAll();
        snapshotIfDue(leader);
        explored.command("propose", leader, "y");
        explored.command("stabilize", leader, lagging);
        explored.dropAll();
    }

    private void propose(ScriptedServer leader) {
        explored.command("propose", leader, oneIn(3) ? List.of("x", "y", "z") : List.of("x"));
        maybeExchangeAround(leader);
    }

    private void read(ScriptedServer server) {
        explored.command(
                "read", server, random.nextBoolean() && opening.hasLeases ? List.of("lease", "r") : List.of("r"));
        maybeExchangeAround(server);
    }

    private void transfer(ScriptedServer leader) {
        at(server -> server != leader, target -> {
            explored.command("transfer", leader, target);
            explored.command("exchange", 1, leader, target);
            maybeExchangeAround(target);
        });
    }

    /** Inputs that a transport or a state machine may cause at any time. */
    private void hint(ScriptedServer server) {
        at(
                other -> other != server,
                other -> explored.command(
                        switch (random.nextInt(5)) {
                            case 0 -> List.of("congest", server, other);
                            case 1 -> List.of("unfit", server);
                            case 2 -> List.of("fit", server);
                            default -> List.of("disconnect", server, other);
                        }));
    }
}
