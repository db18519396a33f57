package io.raftkit.system.swarm;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableFiles;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.LogImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A voter returns to a copy of its disk that was made while it ran: log, term, vote, snapshots and state. */
final class OldDisks extends LostWrites {
    OldDisks(Swarm swarm) {
        super(swarm, FeatureKind.OLD_DISKS);
    }

    @Override
    Loss prepare(Replica replica) {
        DiskContents old = copyOf(replica.disk);
        Bytes note = replica.note;
        Bytes checkpoint = replica.checkpoint;
        Optional<Bytes> state = read(replica.stateFile);
        return () -> {
            if (mayVoteTwice(replica, old.log())) {
                return false;
            }
            replica.disk.log().copyFrom(old.log());
            replica.disk.snapshots().clear();
            replica.disk.snapshots().addAll(old.snapshots());
            replica.disk.incoming().announced = null;
            replica.disk.incoming().state = Bytes.EMPTY;
            replica.note = note;
            replica.checkpoint = checkpoint;
            replica.hasStateFile = state.isPresent();
            write(replica.stateFile, state.orElse(null));
            return true;
        };
    }

    /** Makes the copy older by some entries, and often by a term. */
    @Override
    void beforeCut(Group group) {
        if (random.nextBoolean()) {
            group.leader().ifPresent(leader -> swarm.restart(swarm.replica(group, leader.id()).machine));
        }
        swarm.commit(group, 1 + random.nextInt(20));
    }

    /**
     * The product does not repair forgotten votes. One is harmless only if its term has committed an entry that the
     * copy lacks: the roll call then admits only candidates that have that entry, and so campaign for a later term.
     */
    private static boolean mayVoteTwice(Replica replica, LogImage old) {
        LogImage log = replica.disk.log();
        long term = log.hardState().term();
        long committed = Math.min(replica.group.commitIndex(), log.last().index());
        boolean isDecided = log.reaches(committed) && log.idAt(committed).term() == term;
        return !old.hardState().equals(log.hardState())
                && !(isDecided && old.last().term() < term);
    }

    private static Optional<Bytes> read(@Nullable Path file) {
        try {
            return file == null || !Files.exists(file)
                    ? Optional.empty()
                    : Optional.of(Bytes.wrap(Files.readAllBytes(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(@Nullable Path file, @Nullable Bytes content) {
        try {
            if (file != null && content != null) {
                DurableFiles.write(file, content);
            } else if (file != null && Files.exists(file)) {
                DurableFiles.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
