package io.raftkit.bench.compare.measurement;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkit.bench.compare.UsageException;
import java.util.Objects;

/**
 * The parameters of one measurement. The record's components are fields of {@code results.json}.
 *
 * @param contender name of the library
 * @param workload {@code write}, {@code linearizable}, {@code lease}, {@code local}, {@code mixed} or {@code idle}
 * @param members number of servers
 * @param outstanding number of concurrent requests in a closed loop; 0 if a rate is given
 * @param rate requests a second, sent even if earlier ones are slow; 0 for a closed loop
 * @param percentOfCapacity the rate in percent of the throughput in a closed loop; 0 if the rate was given directly
 * @param valueBytes size of a value; a command also has the 8-byte key
 * @param keys number of different keys
 * @param warmUpMillis duration of the load before the measurement
 * @param windowMillis duration of the measurement
 * @param setup network and use of keys; {@code results.json} omits {@link Setup#PLAIN}
 */
public record Scenario(
        String contender,
        String workload,
        int members,
        int outstanding,
        long rate,
        int percentOfCapacity,
        int valueBytes,
        int keys,
        long warmUpMillis,
        long windowMillis,

        @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = Setup.Plain.class)
        Setup setup) {

    public Scenario {
        setup = Objects.requireNonNullElse(setup, Setup.PLAIN);
    }

    /** A copy of this scenario for another library. */
    public Scenario withLibrary(String name) {
        return with(name, workload, outstanding, rate, percentOfCapacity);
    }

    /** A copy of this scenario in a closed loop with {@code count} concurrent requests. */
    public Scenario withOutstanding(int count) {
        return with(contender, workload, count, 0, 0);
    }

    /** A copy of this scenario at a fixed rate; {@code percent} becomes its {@code percentOfCapacity}. */
    public Scenario withRate(long perSecond, int percent) {
        return with(contender, workload, 0, perSecond, percent);
    }

    /** Whether the rate is a percentage of a capacity (closed-loop throughput) that has yet to be measured. */
    public boolean needsCapacity() {
        return rate == 0 && percentOfCapacity > 0;
    }

    /** A copy whose rate is {@code percentOfCapacity} percent of the closed-loop throughput {@code perSecond}. */
    public Scenario withCapacity(double perSecond) {
        return withRate(Math.max(1, Math.round(perSecond * percentOfCapacity / 100)), percentOfCapacity);
    }

    /**
     * A copy of this scenario with another workload.
     *
     * @throws UsageException if there is none with this name
     */
    public Scenario withWorkload(String name) {
        Workload.requireKnown(name);
        return with(contender, name, outstanding, rate, percentOfCapacity);
    }

    /** A copy of this scenario with another number of servers and another size of values. */
    public Scenario withSizes(int servers, int bytes) {
        return new Scenario(
                contender,
                workload,
                servers,
                outstanding,
                rate,
                percentOfCapacity,
                bytes,
                keys,
                warmUpMillis,
                windowMillis,
                setup);
    }

    /** A copy of this scenario with another {@link Setup}. */
    public Scenario withSetup(Setup other) {
        return new Scenario(
                contender,
                workload,
                members,
                outstanding,
                rate,
                percentOfCapacity,
                valueBytes,
                keys,
                warmUpMillis,
                windowMillis,
                other);
    }

    private Scenario with(String name, String operations, int loop, long perSecond, int percent) {
        return new Scenario(
                name,
                operations,
                members,
                loop,
                perSecond,
                percent,
                valueBytes,
                keys,
                warmUpMillis,
                windowMillis,
                setup);
    }
}
