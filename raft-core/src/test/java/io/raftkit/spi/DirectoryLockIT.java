package io.raftkit.spi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** With other processes, because the operating system drops a lock only for them. */
class DirectoryLockIT {
    private static final String REFUSED = "refused";
    private static final String LOCKED = "locked";

    @TempDir
    Path parent;

    private final List<Process> others = new ArrayList<>();
    private Path file = Path.of("");

    @BeforeEach
    void makeADirectory() throws IOException {
        file = Files.createDirectory(parent.resolve("store")).resolve("some.lock");
    }

    @AfterEach
    void endOtherProcesses() {
        others.forEach(Process::destroyForcibly);
    }

    @Test
    void anotherProcessIsRefusedUntilTheLockIsClosed() throws IOException {
        try (DirectoryLock lock = DirectoryLock.take(file)) {
            assertThat(inAnotherProcess()).isEqualTo(REFUSED);
            lock.renew();
            assertThat(inAnotherProcess()).isEqualTo(REFUSED);
        }
        assertThat(inAnotherProcess()).isEqualTo(LOCKED);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX locks, which a copy of the file releases")
    void afterABackupInThisProcessTheNextRenewalTakesTheLockAgain() throws IOException {
        try (DirectoryLock lock = DirectoryLock.take(file)) {
            Files.copy(file, parent.resolve("backup"));
            lock.renew();
            assertThat(inAnotherProcess()).isEqualTo(REFUSED);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX locks, which a copy of the file releases")
    void theFormerOwnerIsToldThatAnotherProcessHasTakenTheDirectory() throws IOException {
        try (DirectoryLock lock = DirectoryLock.take(file)) {
            Files.copy(file, parent.resolve("backup"));
            assertThat(inAnotherProcess()).isEqualTo(LOCKED);
            assertThatThrownBy(lock::renew)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("was locked by another process");
            others.forEach(Process::destroyForcibly);
            assertThatThrownBy(lock::renew)
                    .as("a second renewal, when the other process has ended")
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aSecondClassLoaderIsRefusedAndAnotherProcessAfterIt() throws Exception {
        URL[] classes = {location(DirectoryLock.class), location(StorageException.class)};
        try (DirectoryLock lock = DirectoryLock.take(file);
                URLClassLoader loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            var take = loader.loadClass(DirectoryLock.class.getName()).getMethod("take", Path.class);
            assertThatThrownBy(() -> take.invoke(null, file))
                    .rootCause()
                    .hasMessageContaining("is already open in this process");
            assertThat(inAnotherProcess()).isEqualTo(REFUSED);
            lock.renew();
        }
    }

    @Test
    void closingALockTwiceLeavesThatOfTheNextStore() throws IOException {
        DirectoryLock first = DirectoryLock.take(file);
        first.close();
        try (DirectoryLock second = DirectoryLock.take(file)) {
            first.close();
            assertThatThrownBy(() -> DirectoryLock.take(file)).isInstanceOf(StorageException.class);
            assertThat(inAnotherProcess()).isEqualTo(REFUSED);
            second.renew();
        }
    }

    @Test
    void anInterruptedThreadKeepsTheLock() throws IOException {
        try (DirectoryLock lock = DirectoryLock.take(file)) {
            Thread.currentThread().interrupt();
            lock.renew();
            assertThat(Thread.interrupted())
                    .as("the thread is still interrupted")
                    .isTrue();
            assertThat(inAnotherProcess()).isEqualTo(REFUSED);
        }
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Lets another process take the lock; it holds it until the test ends. */
    private String inAnotherProcess() throws IOException {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherProcess.class.getName(),
                        file.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        others.add(other);
        InputStream output = other.getInputStream();
        return new String(output.readNBytes(REFUSED.length()), UTF_8).strip();
    }

    /** Prints whether it could take the lock, and keeps it. */
    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] arguments) throws Exception {
            try (DirectoryLock lock = DirectoryLock.take(Path.of(arguments[0]))) {
                System.out.printf("%-" + REFUSED.length() + "s", LOCKED);
                System.out.flush();
                Thread.sleep(60_000);
                lock.renew();
            } catch (StorageException e) {
                System.out.print(REFUSED);
            }
        }
    }
}
