package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.model.GroupId;
import io.raftkit.server.setup.BackupDirectory;
import io.raftkit.system.mistakes.Fleet.Host;
import io.raftkit.system.mistakes.Ledger.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Five hosts live through each job under writes, and each job is interrupted once. {@code -Draftkit.groups=N} sets the
 * number of groups, at least 15. The commands and their times are left in {@code target/five-hosts-N.txt}.
 */
@Tag("full")
@Tag("runbooks")
@Tag("serial") // fills both cores
class FiveHostsIT {
    private static final int FIRST_GROUPS = 3;

    /** A job begins 32 creations at once, so a smaller one has no middle. */
    private static final int MIN_CREATED = 40;

    private final Logger log = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final @Nullable Level level = log.getLevel();
    private final Logger progress = (Logger) LoggerFactory.getLogger(Journal.class);
    private final FleetOperator operator;
    private final FleetOracle oracle;
    private final Fleet fleet;

    FiveHostsIT(@TempDir Path root) throws Exception {
        operator = new FleetOperator(root, /* usesTls= */ true, /* writesPerSecond= */ 50);
        oracle = new FleetOracle(operator);
        fleet = operator.fleet();
    }

    @Test
    void fewGroupsLiveThroughEachInterruptedJob() throws IOException {
        liveThroughEachJob(Integer.getInteger("raftkit.groups", 15));
    }

    @Test
    @Tag("soak")
    void manyGroupsLiveThroughEachInterruptedJob() throws IOException {
        liveThroughEachJob(Integer.getInteger("raftkit.groups", 200));
    }

    private void liveThroughEachJob(int groups) throws IOException {
        log.setLevel(Level.toLevel(System.getProperty("raftkit.log"), Level.OFF));
        progress.setLevel(Level.INFO);
        try (operator) {
            create(groups);
            replaceCleanAndFill(fleet.hosts().get(0));
            drain(fleet.hosts().get(0));
            List<Write> givenUp = restore();
            assertThat(givenUp).as("the writes after the backup").hasSizeGreaterThanOrEqualTo(groups);
            assertThat(recover()).as("also those that a survivor has missed").hasSizeGreaterThan(givenUp.size());
        } finally {
            log.setLevel(level);
            progress.setLevel(null);
            Path target = Files.createDirectories(Path.of("target"));
            Files.writeString(target.resolve("five-hosts-" + groups + ".txt"), operator.journal() + "\n");
        }
    }

    private void create(int groups) {
        operator.begin(FIRST_GROUPS);
        operator.writeTo(groups);
        interruptAndRepeat(FleetOperator.creation(Math.max(groups, MIN_CREATED)));
        IntStream.range(groups, MIN_CREATED)
                .mapToObj(FleetOperator::group)
                .forEach(surplus -> fleet.running().values().stream()
                        .filter(host -> host.isStored(surplus))
                        .forEach(host -> host.remove(surplus)));
        assertThat(requireHealthyInThreeZones()).isEmpty();
    }

    private void replaceCleanAndFill(Host dead) {
        int share = fleet.stored(dead).size();
        fleet.retire(dead);
        interruptAndRepeat("host replace " + dead);
        assertThat(requireHealthyInThreeZones()).isEmpty();

        fleet.start(dead);
        interruptAndRepeat("host clean " + dead);
        assertThat(fleet.stored(dead)).isEmpty();
        fleet.retire(dead);

        Host fresh = fleet.newHost(dead.zone());
        fleet.start(fresh);
        interruptAndRepeat("host fill " + fresh);
        assertThat(fleet.stored(fresh)).hasSizeBetween(share - 1, share + 1);
        assertThat(requireHealthyInThreeZones()).isEmpty();
    }

    private void drain(Host host) {
        interruptAndRepeat("host drain " + host);
        assertThat(fleet.stored(host)).isEmpty();
        assertThat(requireHealthyInThreeZones()).isEmpty();
    }

    private List<Write> restore() throws IOException {
        assertThat(operator.interruptBackup("unfinished").isSuccess()).isFalse();
        assertThat(new BackupDirectory(fleet.path("unfinished")).file(FleetOperator.group(0)))
                .exists();
        operator.backUp("backup");
        operator.writers().awaitWrites();

        operator.startAnew();
        assertThat(operator.run("group restore ./unfinished --replicas 3").output())
                .contains("was not finished");
        interruptAndRepeat("group restore ./backup --replicas 3");
        return requireHealthyInThreeZones();
    }

    /** Zone c, which has all groups, is lost together with a host of zone a. */
    private List<Write> recover() {
        List<Host> lost = List.of(fleet.hosts().get(0), fleet.hosts().get(2));
        operator.loseAheadOf(fleet.hosts().get(1), lost);
        lost.forEach(fleet::retire);
        interruptAndRepeat("group recover --yes --lost " + Fleet.names(lost));
        operator.require("host replace " + Fleet.names(lost));
        List<Write> givenUp = oracle.requireHealthy();

        lost.forEach(fleet::start);
        for (Host host : lost) {
            interruptAndRepeat("host clean " + host);
            assertThat(fleet.stored(host)).isEmpty();
            assertThat(fleet.path(host.toString()).resolve("set-aside")).isNotEmptyDirectory();
        }
        assertThat(oracle.requireHealthy())
                .as("the old replicas have taken no write")
                .isEqualTo(givenUp);
        return givenUp;
    }

    private void interruptAndRepeat(String job) {
        Exit first =
                operator.interrupt(job, Math.max(2, operator.writers().groups().size() / 6));
        assertThat(first.output())
                .as("%s has done a task before its interruption", job)
                .contains("[1/", FleetOperator.INTERRUPTED);
        assertThat(first.isSuccess()).isFalse();
        assertThat(operator.require(job)).as("%s has tasks left after it", job).contains("[1/");
    }

    private List<Write> requireHealthyInThreeZones() {
        List<Write> givenUp = oracle.requireHealthy();
        for (GroupId group : operator.writers().groups()) {
            assertThat(fleet.holders(group))
                    .as("the zones of %s", group)
                    .map(Host::zone)
                    .doesNotHaveDuplicates();
        }
        return givenUp;
    }
}
