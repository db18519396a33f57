package io.raftkit.bench.compare.report;

import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * All results of a command with the conditions of the measurement. The record's components are the fields of
 * {@code results.json}.
 *
 * @param when start of the command, in UTC
 * @param machine the machine on which it ran
 * @param jvm options of all JVMs
 * @param contenders version and configuration of each library, by name
 * @param measurements results in the order in which they were measured
 */
public record Report(
        String command,
        String when,
        Machine machine,
        List<String> jvm,
        Map<String, RaftLibrary.Settings> contenders,
        List<Measurement> measurements) {
    private static final ObjectMapper JSON = JsonMapper.builderWithJackson2Defaults()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .build();

    /**
     * The conditions under which libraries are compared: a scenario without the library's name. The rate is 0 if it
     * depends on each library's capacity.
     */
    public record Point(
            String workload,
            int members,
            int outstanding,
            long rate,
            int percentOfCapacity,
            int valueBytes,
            int keys,
            Setup setup) {
        public static Point of(Scenario scenario) {
            return new Point(
                    scenario.workload(),
                    scenario.members(),
                    scenario.outstanding(),
                    scenario.percentOfCapacity() > 0 ? 0 : scenario.rate(),
                    scenario.percentOfCapacity(),
                    scenario.valueBytes(),
                    scenario.keys(),
                    scenario.setup());
        }
    }

    public static Report read(Path file) throws IOException {
        return JSON.readValue(Files.readAllBytes(file), Report.class);
    }

    public void write(Path file) throws IOException {
        Files.write(file, JSON.writeValueAsBytes(this));
    }

    /** The most processor time of other processes during a measurement, in percent of one core. */
    public double mostForeignCpuPercent() {
        return measurements.stream().mapToDouble(Measurement::foreignCpuPercent).reduce(0, Math::max);
    }

    /** The results by point, then by library. Points are in the order of the measurements. */
    public Map<Point, Map<String, RoundStatistics>> byPoint() {
        Map<Point, Map<String, List<Measurement>>> grouped = new LinkedHashMap<>();
        for (Measurement measurement : measurements) {
            grouped.computeIfAbsent(Point.of(measurement.scenario()), point -> new TreeMap<>())
                    .computeIfAbsent(measurement.scenario().contender(), name -> new ArrayList<>())
                    .add(measurement);
        }
        Map<Point, Map<String, RoundStatistics>> points = new LinkedHashMap<>();
        grouped.forEach((point, byName) -> {
            Map<String, RoundStatistics> statistics = new LinkedHashMap<>();
            for (String name : contenders.keySet()) {
                if (byName.containsKey(name)) {
                    statistics.put(name, new RoundStatistics(byName.getOrDefault(name, List.of())));
                }
            }
            points.put(point, statistics);
        });
        return points;
    }
}
