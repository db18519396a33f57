package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The check behind the health indicators of Spring Boot 3 and 4. */
final class HealthProbe {
    static final String FAILURE = "the cluster does not answer";
    private static final long TIMEOUT_SECONDS = 2;

    private HealthProbe() {}

    /** Returns if the cluster answers a read, which it does only with a leader and a majority. */
    static void read(Coordination coordination) throws InterruptedException, ExecutionException, TimeoutException {
        coordination.counter("health").getAsync().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
