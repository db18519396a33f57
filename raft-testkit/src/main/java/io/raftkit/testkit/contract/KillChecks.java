package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The checks of {@link DurableStateMachineContract} with {@link Kills} instead of power failures. */
final class KillChecks {
    private static final int KILLS_BEFORE_OPENING = 3;
    private static final int HISTORIES = 2;
    private static final int CRASHES = 4;
    private static final int FAILING_COMMITS = 3;

    private final DurableStateMachineContract contract;

    KillChecks(DurableStateMachineContract contract) {
        this.contract = contract;
    }

    private List<Kills.Kill> kills(StateOnDisk state, Consumer<StateOnDisk> work) {
        return Kills.during(state, contract.callTimeout(), work);
    }

    /** Simulates kills during {@code work}, and checks that the state machine recovers from each. */
    void killEverywhere(String what, StateOnDisk state, Consumer<StateOnDisk> work) {
        for (Kills.Kill kill : kills(state, work)) {
            state.returnTo(kill);
            state.checkAfterCrash(what + ", " + kill.when(), contract.log(3));
        }
    }

    void killWhileCommitting() {
        killEverywhere("while it commits and captures", contract.newState(), running -> {
            running.play(contract.log(1), new SplittableRandom(1));
            running.capture();
        });
    }

    /** Simulates kills during a restore, once over a state that has commits and once over a new, empty state. */
    void killWhileRestoring(Bytes captured, CommandLog other) {
        StateOnDisk used = contract.newState();
        used.runWithoutFaults(running -> running.play(contract.log(1), new SplittableRandom(1)));
        killEverywhere("while it restores", used, running -> running.restore(captured, other));
        killEverywhere("while a new state restores", contract.newState(), running -> running.restore(captured, other));
    }

    void killWhileOpening(Bytes captured, CommandLog other) {
        SplittableRandom random = new SplittableRandom(1);
        StateOnDisk state = contract.newState();
        List<Kills.Kill> inCommits = kills(state, running -> running.play(contract.log(1), random));
        List<Kills.Kill> inRestore = kills(state, running -> running.restore(captured, other));
        for (int i = 0; i < KILLS_BEFORE_OPENING; i++) {
            state.returnTo(any(i == 0 ? inCommits : inRestore, random));
            killEverywhere("while it opens after a kill", state, running -> {});
        }
    }

    void killAgainAndAgain() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            StateOnDisk state = contract.newState();
            CommandLog log = contract.log(seed, StateOnDisk.MAX_COMMANDS * CRASHES);
            for (int crash = 0; crash < CRASHES; crash++) {
                state.returnTo(any(kills(state, running -> running.play(log, random)), random));
                state.checkAfterCrash("seed " + seed + ", kill " + crash, null);
            }
            state.checkAfterCrash("seed " + seed + ", after the last kill", contract.log(3));
        }
    }

    private static Kills.Kill any(List<Kills.Kill> kills, SplittableRandom random) {
        return kills.get(random.nextInt(kills.size()));
    }

    /**
     * Makes commits fail, and checks the state afterwards. A test cannot make a real disk fail, so it moves the store's
     * directory away during the commit: the store can then neither create nor rename files.
     */
    void failCommits() {
        for (int earlier = 0; earlier < FAILING_COMMITS; earlier++) {
            StateOnDisk state = contract.newState();
            CommandLog log = contract.log(1, StateOnDisk.MAX_COMMANDS * FAILING_COMMITS);
            for (int i = 0; i < earlier; i++) {
                SplittableRandom random = new SplittableRandom(i);
                state.runWithoutFaults(running -> running.play(log, random));
            }
            state.run(running -> {
                running.applyNext(log, StateOnDisk.MAX_COMMANDS);
                running.commitWith(commit -> () -> finishWithout(state.directory(), commit));
            });
            state.checkAfterCrash("after its directory was away during a commit", contract.log(3));
        }
    }

    private static void finishWithout(Path directory, DurableStateMachine.Commit commit) throws IOException {
        Path away = directory.resolveSibling(directory.getFileName() + ".away");
        try {
            Files.move(directory, away);
        } catch (IOException e) { // Windows does not rename a directory with open files
            commit.finish();
            return;
        }
        try {
            Files.createFile(directory); // a file in its place keeps the store from recreating the directory
            commit.finish();
        } finally {
            putBack(away, directory);
        }
    }

    private static void putBack(Path away, Path directory) {
        try {
            DirectoryImage.delete(directory);
            Files.move(away, directory);
        } catch (IOException e) {
            throw new AssertionError("the directory of the state cannot be moved back", e);
        }
    }
}
