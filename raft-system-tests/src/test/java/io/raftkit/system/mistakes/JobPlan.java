package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.server.setup.BackupDirectory;
import io.raftkit.system.mistakes.Fleet.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** The steps of each {@link JobProcedure}. A procedure can be begun again, whatever part of it was done. */
final class JobPlan {
    private final FleetOperator operator;
    private final Fleet fleet;
    private final Host host;
    private final Host second;
    private final Host wrong;

    JobPlan(FleetOperator operator, Dice dice) {
        this.operator = operator;
        this.fleet = operator.fleet();
        // They share a group, which loses its majority with the first two.
        List<Host> hosts = new ArrayList<>(
                fleet.holders(dice.oneOf(List.copyOf(operator.writers().groups()))));
        host = hosts.remove(dice.below(3));
        second = hosts.remove(dice.below(2));
        wrong = hosts.get(0);
    }

    /** Brings about the situation that calls for the procedure, and returns its steps. */
    List<JobStep> prepare(JobProcedure procedure) throws IOException {
        return switch (procedure) {
            case CREATE -> create();
            case REPLACE -> replace(fleet.newHost(host.zone()));
            case FILL -> fill(fleet.newHost(host.zone()));
            case CLEAN -> List.of(stop(host), on("host replace", host), start(host), on("host clean", host));
            case DRAIN ->
                List.of(
                        on("host drain", host),
                        stop(host),
                        start(host),
                        on("host undrain", host),
                        on("host fill", host));
            case RESTORE -> restore();
            case RECOVER -> recover();
        };
    }

    private List<JobStep> create() {
        int groups = 2 * operator.writers().groups().size();
        operator.writeTo(groups);
        String create = FleetOperator.creation(groups);
        JobStep whileDown = JobStep.of("create while " + host + " is down", () -> {
            fleet.stop(host);
            operator.run(create + " --without " + host);
        });
        return List.of(job(create).orByMistake(job(create.replace("--replicas 3", "--replicas 5")), whileDown));
    }

    private List<JobStep> replace(Host fresh) {
        String replace = "host replace " + host + " --to ";
        return List.of(
                stop(host),
                start(fresh),
                job(replace + fresh)
                        .orByMistake(
                                job(replace + wrong),
                                job(replace + host),
                                job("host replace " + wrong),
                                job("group recover --yes --lost " + host)),
                JobStep.of("retire " + host, () -> fleet.retire(host)));
    }

    private List<JobStep> fill(Host fresh) {
        return List.of(start(fresh), on("host fill", fresh));
    }

    private List<JobStep> recover() {
        List<Host> lost = List.of(host, second);
        operator.loseAheadOf(wrong, lost);
        String recover = "group recover --yes --lost ";
        return List.of(
                JobStep.of("make sure that " + lost + " do not run", () -> lost.forEach(fleet::stop))
                        .orByMistake(start(host)),
                job(recover + Fleet.names(lost))
                        .orByMistake(
                                job(recover + host),
                                job(recover + host + " --without " + second),
                                job(recover + host + "," + wrong)),
                job("host replace " + Fleet.names(lost)),
                JobStep.of(lost + " return", () -> lost.forEach(fleet::start)),
                on("host clean", host),
                on("host clean", second));
    }

    private List<JobStep> restore() throws IOException {
        for (String backup : List.of("older", "mixed", "short", "newest")) {
            operator.backUp(backup);
            operator.writers().awaitWrites();
        }
        Files.copy(fileIn("older"), fileIn("mixed"), StandardCopyOption.REPLACE_EXISTING);
        Files.delete(fileIn("short"));
        operator.startAnew();
        String restore = "group restore --replicas 3 --missing ./";
        return List.of(job(restore + "newest")
                .orByMistake(
                        job(restore + "older"),
                        refused(restore + "mixed", "is from another backup"),
                        refused(restore + "short", "is missing")));
    }

    private Path fileIn(String backup) {
        return new BackupDirectory(fleet.path(backup)).file(FleetOperator.group(1));
    }

    private JobStep refused(String command, String reason) {
        return JobStep.of(command, () -> {
            Exit exit = operator.run(command);
            assertThat(exit.output()).contains(reason);
            assertThat(exit.isSuccess()).isFalse();
        });
    }

    private JobStep job(String command) {
        return JobStep.job(operator, command);
    }

    private JobStep on(String command, Host right) {
        return job(command + " " + right).orByMistake(job(command + " " + wrong));
    }

    private JobStep start(Host which) {
        return JobStep.of("start " + which, () -> fleet.start(which));
    }

    private JobStep stop(Host which) {
        return JobStep.of("stop " + which, () -> fleet.stop(which))
                .orByMistake(JobStep.of("stop " + wrong, () -> fleet.stop(wrong)));
    }
}
