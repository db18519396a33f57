package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Snapshot stores that break one promise each: the contract notices, and says which. */
@Tag("soak")
class BrokenSnapshotStoresTest {
    abstract static class AtFewPlaces extends DirectorySnapshotStoreContract {
        @Override
        protected int places() {
            return 20;
        }

        @Override
        protected boolean resumes() {
            return false;
        }
    }

    static final class Honest extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory);
        }
    }

    /** Believes whatever it reads. */
    static final class WithoutChecksums extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void checkSum(int written, int computed, Path file) {}
            };
        }
    }

    /** Finds out too late, when every byte has been given out. */
    static final class ChecksAfterwards extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new LateSnapshotFiles(directory);
        }
    }

    /** Shows a snapshot as soon as it is begun. */
    static final class ShowsWhatIsBegun extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public synchronized Optional<Snapshot> latest() throws IOException {
                    return writers.isEmpty()
                            ? super.latest()
                            : Optional.of(new Snapshot(writers.get(0).metadata, 0, 0));
                }
            };
        }
    }

    /** Writes where the last one is, so that a crash leaves neither. */
    static final class OverwritesTheLast extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public synchronized Writer begin(SnapshotMetadata metadata) throws IOException {
                    for (Path file : newestFirst()) {
                        Files.delete(file);
                    }
                    return super.begin(metadata);
                }
            };
        }
    }

    /** Takes what was committed last for the latest. */
    static final class LastCommittedIsLatest extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                private Optional<Snapshot> last = super.latest();

                @Override
                void publish(Path temporary, Snapshot snapshot) throws IOException {
                    super.publish(temporary, snapshot);
                    last = Optional.of(snapshot);
                }

                @Override
                public synchronized Optional<Snapshot> latest() {
                    return last;
                }
            };
        }
    }

    /** Lets the newest go when there are too many. */
    static final class KeepsTheOldest extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                List<Path> newestFirst() throws IOException {
                    return super.newestFirst().stream()
                            .sorted(Comparator.naturalOrder())
                            .toList();
                }
            };
        }
    }

    /** Writes nobody down as member. */
    static final class ForgetsTheMembers extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                Bytes encode(SnapshotMetadata of, Bytes state) {
                    Configuration nobody = new Configuration(of.configuration().clusterId(), List.of());
                    return super.encode(
                            new SnapshotMetadata(of.lastIncluded(), of.configurationIndex(), nobody, of.timestamp()),
                            state);
                }
            };
        }
    }

    /** Commits what was given up, and what was committed before. */
    static final class CommitsWhenever extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                boolean isStrict() {
                    return false;
                }

                @Override
                void giveUp(Path temporary) throws IOException {
                    Files.write(temporary, new byte[0]);
                }
            };
        }
    }

    /** Lets every crash fill the disk a little more. */
    static final class NeverCleansUp extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                boolean isBeingWritten(Path file) {
                    return true;
                }

                @Override
                Path temporary(LogId id, int attempt) {
                    return super.temporary(id, attempt + (int) newFiles());
                }

                private long newFiles() {
                    try (Stream<Path> files = Files.list(directory)) {
                        return files.count();
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                }
            };
        }
    }

    /** Takes what is being written for what was left behind. */
    static final class OneWriterAtATime extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                boolean isBeingWritten(Path file) {
                    return false;
                }
            };
        }
    }

    /** Goes on where an attempt that was given up stopped. */
    static final class GoesOnWhereItStopped extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                Path temporary(LogId id, int attempt) {
                    return super.temporary(id, 0);
                }

                @Override
                boolean isBeingWritten(Path file) {
                    return true;
                }

                @Override
                OutputStream writeTo(Path file) throws IOException {
                    return Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                }

                @Override
                void giveUp(Path temporary) {}

                @Override
                void publish(Path temporary, Snapshot snapshot) throws IOException {
                    Path copy = temporary.resolveSibling("copy");
                    Files.move(temporary, copy, StandardCopyOption.REPLACE_EXISTING);
                    super.publish(copy, snapshot);
                }
            };
        }
    }

    /** Serves nobody while it writes. */
    static final class ReadsOrWrites extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public synchronized InputStream open(Snapshot snapshot) throws IOException {
                    InputStream state = super.open(snapshot);
                    return new FilterInputStream(state) {
                        @Override
                        public int read(byte[] target, int from, int length) throws IOException {
                            if (!writers.isEmpty()) {
                                throw new IOException("busy writing");
                            }
                            return super.read(target, from, length);
                        }
                    };
                }
            };
        }
    }

    /** Leaves it to the system when to write. */
    static final class SyncsNoFile extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void syncFile(Path file) {}
            };
        }
    }

    /** Syncs files, but not their names. */
    static final class SyncsNoDirectory extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void syncDirectory(@Nullable Path changed) {}
            };
        }
    }

    /** Gives whatever is at that place. */
    static final class AnySnapshotWillDo extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                void checkAsked(Snapshot asked, Snapshot found) {}
            };
        }
    }

    /** Begins anew whenever it is opened. */
    static final class ForgetsOnOpening extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            DirectoryImage.delete(directory);
            Files.createDirectories(directory);
            return new PlainSnapshotFiles(directory);
        }
    }

    static Stream<Arguments> brokenOnes() {
        return Stream.of(
                Arguments.of(WithoutChecksums.class, "the store detects a damaged file"),
                Arguments.of(ChecksAfterwards.class, "the store detects a damaged file"),
                Arguments.of(ShowsWhatIsBegun.class, "a snapshot is visible only after commit()"),
                Arguments.of(OverwritesTheLast.class, "a process that is killed at any moment"),
                Arguments.of(LastCommittedIsLatest.class, "the committed snapshot with the highest index"),
                Arguments.of(KeepsTheOldest.class, "deletes those with the lowest indexes"),
                Arguments.of(ForgetsTheMembers.class, "a snapshot is returned with its metadata"),
                Arguments.of(CommitsWhenever.class, "commit() fails if the snapshot was committed"),
                Arguments.of(NeverCleansUp.class, "deletes the files that an interrupted one left behind"),
                Arguments.of(OneWriterAtATime.class, "can be written at the same time"),
                Arguments.of(GoesOnWhereItStopped.class, "contains nothing of an earlier one that was aborted"),
                Arguments.of(ReadsOrWrites.class, "a snapshot can be read while others are written"),
                Arguments.of(SyncsNoFile.class, "after a power failure at any moment"),
                Arguments.of(SyncsNoDirectory.class, "after a power failure at any moment"),
                Arguments.of(AnySnapshotWillDo.class, "fails with an IOException"),
                Arguments.of(ForgetsOnOpening.class, "are still there when the store is opened again"));
    }

    @ParameterizedTest
    @MethodSource("brokenOnes")
    void aBrokenSnapshotStoreFailsByThePromiseItBreaks(Class<?> contract, String promise) {
        ContractRun run = ContractRun.of(contract);
        assertThat(run.complaints())
                .anySatisfy(complaint -> assertThat(complaint).contains("Contract violated: ", promise));
    }

    @Test
    void oneThatKeepsItsPromisesPasses() {
        ContractRun run = ContractRun.of(Honest.class);
        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isEqualTo(45);
    }
}
