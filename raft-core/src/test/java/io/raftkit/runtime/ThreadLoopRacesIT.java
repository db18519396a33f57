package io.raftkit.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkit.fixtures.Races;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Borrowers race with the loop's thread, with each other, and with the calls that follow the loop's end. */
@Tag("full")
class ThreadLoopRacesIT {
    @Test
    void borrowerOverlapsWithNothing() throws Exception {
        Races.check(Subject.class, "| runTaskAndEnd | borrow", "| runTaskAndEnd | borrow borrow", "| borrow | borrow");
    }

    public static final class Subject {
        private final ThreadLoop loop = new ThreadLoop("unused");
        private final AtomicInteger calls = new AtomicInteger();

        /** Loses an update if two calls overlap. */
        private volatile int state;

        /** The loop must start no thread, because one of Lincheck's runs it. */
        public Subject() throws ReflectiveOperationException {
            Field isStarted = ThreadLoop.class.getDeclaredField("isStarted");
            isStarted.setAccessible(true);
            ((AtomicBoolean) isStarted.get(loop)).set(true);
        }

        private void call() {
            calls.incrementAndGet();
            int before = state;
            state = before + 1;
        }

        /** The last call stands for the checkpoint of a clean stop. */
        public void runTaskAndEnd() {
            loop.execute(this::call);
            loop.close();
            loop.run();
            call();
        }

        public void borrow() {
            if (loop.tryBorrow()) {
                call();
                loop.giveBack();
            }
        }

        @Validate
        public void validate() {
            assertEquals(calls.get(), state);
        }
    }
}
