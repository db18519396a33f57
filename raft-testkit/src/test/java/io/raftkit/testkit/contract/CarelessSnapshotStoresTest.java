package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.StorageException;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.BrokenSnapshotStoresTest.AtFewPlaces;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Snapshot stores that are careless with their owner, their files or their answers: one check finds each. */
class CarelessSnapshotStoresTest {
    /** Inherits a claim that does nothing. */
    static final class NeverClaims extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public void claim(GroupId group, NodeId node) {}
            };
        }
    }

    /** Checks the owner, and lets the same node start twice. */
    static final class DoesNotLock extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void lock() {}
            };
        }
    }

    /** Takes every snapshot for one of the node that asks. */
    static final class AnswersWithThePresentIncarnation extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private Incarnation present = Incarnation.UNKNOWN;

                @Override
                public void recordIncarnation(Incarnation incarnation) {
                    present = incarnation;
                }

                @Override
                public Incarnation incarnationOf(Snapshot snapshot) {
                    return present;
                }
            };
        }
    }

    /** Lets any node start once the first has stopped. */
    static final class OnlyLocks extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void checkOwner(String owner) {}
            };
        }
    }

    /** Compares only the ids of nodes. */
    static final class IgnoresTheGroup extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                String owner(GroupId group, NodeId node) {
                    return node.value();
                }
            };
        }
    }

    /** Deletes the snapshots of the former owner. */
    static final class ClearsForANewOwner extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void checkOwner(String owner) throws IOException {
                    try {
                        super.checkOwner(owner);
                    } catch (StorageException e) {
                        for (Path file : newestFirst()) {
                            Files.delete(file);
                        }
                    }
                }
            };
        }
    }

    /** Refuses with an exception that a node does not expect. */
    static final class RefusesUnclearly extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void checkOwner(String owner) throws IOException {
                    try {
                        super.checkOwner(owner);
                    } catch (StorageException e) {
                        throw new IllegalStateException(e);
                    }
                }
            };
        }
    }

    /** Does not record the owner of a received snapshot. */
    static final class OwnsOnlyWhatItTook extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private String claimant = "";

                @Override
                void checkOwner(String owner) throws IOException {
                    claimant = owner;
                    super.checkOwner(owner);
                }

                @Override
                public Partial receive(Snapshot announced) throws IOException {
                    Files.delete(directory.resolve(claimant + ".owner"));
                    return super.receive(announced);
                }
            };
        }
    }

    /** Does not close the files of unfinished snapshots. */
    static final class LeavesWritersOpen extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public synchronized void close() {
                    writers.clear();
                    super.close();
                }
            };
        }
    }

    /** Reports a snapshot as durable although its sync has failed. */
    static final class IgnoresAFailedSync extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void syncFile(Path file) {
                    try {
                        super.syncFile(file);
                    } catch (IOException e) {
                        assertThat(e).hasMessage("Input/output error");
                    }
                }
            };
        }
    }

    /** Verifies nothing when it reads from an offset. */
    static final class VerifiesOnlyFromTheStart extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public InputStream open(Snapshot snapshot, long offset) throws IOException {
                    for (Path file : newestFirst()) {
                        Bytes all = Bytes.wrap(Files.readAllBytes(file));
                        if (String.valueOf(file.getFileName()).contains(snapshot.index() + "-")) {
                            return all.slice((int) (all.length() - snapshot.sizeBytes() + offset))
                                    .asInputStream();
                        }
                    }
                    throw new IOException("it is gone");
                }
            };
        }
    }

    /** Lists snapshots that are still being written. */
    static final class ListsWhatIsBegun extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public synchronized List<Snapshot> list() throws IOException {
                    List<Snapshot> all = new ArrayList<>(super.list());
                    writers.forEach(writer -> all.add(new Snapshot(writer.metadata, 0, 0)));
                    return all;
                }
            };
        }
    }

    /** Keeps files, and denies it. */
    static final class SaysItIsNotDurable extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public boolean isDurable() {
                    return false;
                }
            };
        }
    }

    /** Knows only after claim() that it is durable. */
    static final class IsDurableOnceClaimed extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private boolean isClaimed;

                @Override
                void lock() throws IOException {
                    super.lock();
                    isClaimed = true;
                }

                @Override
                public boolean isDurable() {
                    return isClaimed;
                }
            };
        }
    }

    /** Streams from its files, which Windows then neither replaces nor deletes. */
    static final class ReplacesOpenFiles extends AtFewPlaces {
        @Override
        protected boolean imitatesWindows() {
            return true;
        }

        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public synchronized InputStream open(Snapshot snapshot) throws IOException {
                    InputStream file = Files.newInputStream(newestFirst().get(0));
                    file.skipNBytes(Files.size(newestFirst().get(0)) - snapshot.sizeBytes());
                    return file;
                }
            };
        }
    }

    /** Never deletes a snapshot that was read. */
    static final class KeepsWhatWasRead extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private final Map<Snapshot, Bytes> cache = new HashMap<>();

                @Override
                public synchronized InputStream open(Snapshot snapshot) throws IOException {
                    Bytes state = cache.get(snapshot);
                    if (state == null) {
                        state = Bytes.wrap(super.open(snapshot).readAllBytes());
                        cache.put(snapshot, state);
                    }
                    return state.asInputStream();
                }
            };
        }
    }

    /** Keeps the two snapshots that were committed last, whatever their indexes. */
    static final class DeletesByAge extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private final List<Path> oldestFirst = new ArrayList<>();

                @Override
                void publish(Path temporary, Snapshot snapshot) throws IOException {
                    if (oldestFirst.size() == 2) {
                        Files.delete(oldestFirst.remove(0));
                    }
                    super.publish(temporary, snapshot);
                    newestFirst().stream()
                            .filter(file -> !oldestFirst.contains(file))
                            .forEach(oldestFirst::add);
                }
            };
        }
    }

    /** Forgets the length and the checksum that were announced. */
    static final class AnnouncesOnlyTheMetadata extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public Partial receive(Snapshot announced) throws IOException {
                    return super.receive(new Snapshot(announced.metadata(), 0, 1));
                }
            };
        }
    }

    /** Reports the first snapshot that was announced as incomplete. */
    static final class KeepsEveryPart extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private Optional<Snapshot> first = Optional.empty();

                @Override
                public Partial receive(Snapshot announced) throws IOException {
                    first = first.or(() -> Optional.of(announced));
                    return super.receive(announced);
                }

                @Override
                public Optional<Snapshot> incomplete() {
                    return first;
                }
            };
        }
    }

    /** Is correct: gives each node a place of its own, which it knows only from claim(). */
    static final class OnePlacePerNode extends SnapshotStoreContract {
        private final Map<String, SnapshotStore> places = new HashMap<>();

        @Override
        protected boolean resumes() {
            return false;
        }

        @Override
        protected SnapshotStore open() {
            return new SnapshotStore() {
                private @Nullable SnapshotStore place;

                @Override
                public void claim(GroupId group, NodeId node) {
                    assertThat(place).as("the place of an earlier claim()").isNull();
                    place = places.computeIfAbsent(group + "/" + node, _ -> new MemorySnapshotStore());
                }

                private SnapshotStore place() {
                    return Objects.requireNonNull(place, "used before claim()");
                }

                @Override
                public Writer begin(SnapshotMetadata metadata) throws IOException {
                    return place().begin(metadata);
                }

                @Override
                public Optional<Snapshot> latest() throws IOException {
                    return place().latest();
                }

                @Override
                public InputStream open(Snapshot snapshot) throws IOException {
                    return place().open(snapshot);
                }

                @Override
                public void close() {
                    if (place != null) {
                        place.close();
                    }
                }
            };
        }
    }

    static Stream<Arguments> brokenOnes() {
        return Stream.of(
                Arguments.of(NeverClaims.class, "twoRunningNodesDoNotShareAPlace", "while another node uses the store"),
                Arguments.of(DoesNotLock.class, "aDirectoryIsClaimedByOneStoreAtATime", "claim() locks the directory"),
                Arguments.of(
                        OnlyLocks.class,
                        "theSnapshotsOfAnotherNodeOrGroupAreRefused",
                        "n2 has claimed the store of n1"),
                Arguments.of(
                        IgnoresTheGroup.class,
                        "theSnapshotsOfAnotherNodeOrGroupAreRefused",
                        "n1 of another group has claimed"),
                Arguments.of(
                        ClearsForANewOwner.class,
                        "theSnapshotsOfAnotherNodeOrGroupAreRefused",
                        "leaves the snapshots as they are"),
                Arguments.of(
                        RefusesUnclearly.class,
                        "theSnapshotsOfAnotherNodeOrGroupAreRefused",
                        "throws another exception"),
                Arguments.of(
                        OwnsOnlyWhatItTook.class,
                        "theReceivedSnapshotsOfAnotherNodeOrGroupAreRefused",
                        "n2 has claimed the store of n1"),
                Arguments.of(
                        AnswersWithThePresentIncarnation.class,
                        "aSnapshotKeepsTheIncarnationThatStoredIt",
                        "the incarnation that wrote or received"),
                Arguments.of(LeavesWritersOpen.class, "aClosedStoreHasNoOpenFiles", "releases all resources"),
                Arguments.of(
                        IgnoresAFailedSync.class,
                        "aCommitThatReturnsIsDurableAlsoOnAFailingDisk",
                        "even if a sync fails"),
                Arguments.of(VerifiesOnlyFromTheStart.class, "aFlippedBitInAnyByteIsNoticed", "From offset 1 on"),
                Arguments.of(
                        ListsWhatIsBegun.class, "uncommittedSnapshotsAreNotListed", "is committed, but list() returns"),
                Arguments.of(
                        SaysItIsNotDurable.class, "aStoreThatKeepsFilesSaysThatItIsDurable", "says that it is durable"),
                Arguments.of(
                        IsDurableOnceClaimed.class,
                        "aStoreAlwaysGivesTheSameAnswerWhetherItIsDurable",
                        "isDurable() never changes"),
                Arguments.of(
                        ReplacesOpenFiles.class,
                        "aSnapshotMayBeTakenAgainWhileItIsRead",
                        "Windows does not delete or rename"),
                Arguments.of(
                        KeepsWhatWasRead.class,
                        "aSnapshotThatWasReadIsDeletedWithTheNext",
                        "deletes those with the lowest indexes"),
                Arguments.of(
                        DeletesByAge.class,
                        "anOlderSnapshotThatIsCommittedLaterIsNotTheLatest",
                        "deletes those with the lowest indexes"),
                Arguments.of(AnnouncesOnlyTheMetadata.class, "aSnapshotIsReceivedPieceByPiece", "announced() returns"),
                Arguments.of(
                        KeepsEveryPart.class, "onlyTheLastAnnouncedSnapshotIsKeptInPart", "deletes the received part"));
    }

    @ParameterizedTest
    @MethodSource("brokenOnes")
    void theCheckNamesThePromiseThatIsBroken(Class<?> contract, String check, String promise) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(promise);
    }

    @Test
    void aStoreThatReliesOnClaimPasses() {
        ContractRun run = ContractRun.of(OnePlacePerNode.class);
        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isEqualTo(33);
    }
}
