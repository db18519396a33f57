package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.raftkit.memory.MemoryLogStore;
import io.raftkit.spi.LogStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** If a log store needs real files, the failure message names the contract to extend instead. */
class LogsOnRealFilesTest {
    private static final String WRITE = "aWriteIsReadableWhenItReturns";
    private static final String CRASHES = "everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk";

    static final class UsesJavaIo extends DurableLogStoreContract {
        @Override
        protected LogStore open(Path directory) {
            var _ = directory.toFile();
            return new MemoryLogStore();
        }
    }

    /** Like a native library that is given the name of the directory. */
    static final class WritesElsewhere extends DurableLogStoreContract {
        @Override
        protected LogStore open(Path directory) {
            return new MemoryLogStore();
        }
    }

    static final class MapsItsFile extends DurableLogStoreContract {
        @Override
        protected LogStore open(Path directory) {
            try (FileChannel file = FileChannel.open(
                    Files.createDirectories(directory).resolve("log"),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE)) {
                var _ = file.map(FileChannel.MapMode.READ_WRITE, 0, 4096);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new MemoryLogStore();
        }
    }

    static final class FailsOnRealFiles extends LogStoreContract {
        @Override
        protected Path newDirectory() {
            return Path.of("unused");
        }

        @Override
        protected LogStore open(Path directory) {
            throw new IllegalStateException("no database");
        }
    }

    static final class SkipsWithoutItsDatabase extends LogStoreContract {
        @Override
        protected LogStore open(Path directory) {
            return abort("no database");
        }
    }

    static Stream<Arguments> unsuitableOnes() {
        return Stream.of(
                Arguments.of(UsesJavaIo.class, WRITE),
                Arguments.of(UsesJavaIo.class, CRASHES),
                Arguments.of(WritesElsewhere.class, CRASHES));
    }

    @ParameterizedTest
    @MethodSource("unsuitableOnes")
    void theFailureNamesTheContractAndTheMethodToOverride(Class<?> contract, String check) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains("needs real files, extend LogStoreContract", "newDirectory()")
                .doesNotContain("after a crash");
    }

    @Test
    void aStoreThatMapsFilesFailsOnlyOnce() {
        assertThat(ContractRun.of(MapsItsFile.class).failures())
                .filteredOn(failure -> !failure.check().startsWith("aLargeLog")) // which has real files
                .map(ContractRun.Failure::message)
                .singleElement()
                .asString()
                .contains("maps files into memory", "extend LogStoreContract");
    }

    @Test
    void aStoreThatHasRealFilesGetsNoAdvice() {
        assertThat(ContractRun.of(FailsOnRealFiles.class, WRITE).complaints())
                .containsExactly("java.lang.IllegalStateException: no database");
    }

    @Test
    void anAssumptionInOpenSkipsTheTest() {
        assertThat(ContractRun.of(SkipsWithoutItsDatabase.class, WRITE)).isEqualTo(new ContractRun(0, List.of()));
    }
}
