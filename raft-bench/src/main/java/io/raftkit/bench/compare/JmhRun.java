package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.report.JmhReport;
import io.raftkit.bench.compare.report.ReportTables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs JMH with its own command line, records the machine with the results, and prints a summary. */
public final class JmhRun {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The package of RaftKit's suites. The class path may also have those of the user. */
    private static final String SUITES = "io.raftkit.bench.micro.";

    private static final Pattern PARAMETER = Pattern.compile("(?:-p=?)?([a-zA-Z]\\w*)=.*");

    private JmhRun() {}

    /** Returns the exit code: 1 if a benchmark fails, 2 for an invalid command line. */
    public static int run(String[] arguments) throws IOException {
        try {
            CommandLineOptions line = new CommandLineOptions(arguments);
            if (line.shouldHelp()
                    || line.shouldList()
                    || line.shouldListWithParams()
                    || line.shouldListProfilers()
                    || line.shouldListResultFormats()) {
                org.openjdk.jmh.Main.main(arguments);
            } else {
                checkParameters(line, arguments);
                measure(line);
            }
            return 0;
        } catch (CommandLineOptionException | UsageException e) {
            System.err.println("error: " + e.getMessage() + "; see '--help'");
            return 2;
        } catch (RunnerException e) {
            System.err.println("error: " + e.getMessage() + causes(e));
            return 1;
        }
    }

    /** Lists the first exception of a benchmark with its causes. JMH keeps it as a suppressed exception. */
    private static String causes(RunnerException failure) {
        Throwable[] thrown = failure.getCause() == null
                ? new Throwable[0]
                : failure.getCause().getSuppressed();
        StringBuilder text = new StringBuilder();
        for (Throwable each = thrown.length == 0 ? null : thrown[0]; each != null; each = each.getCause()) {
            text.append("\n  ").append(each);
        }
        return text.toString();
    }

    /** JMH would ignore a parameter that no benchmark has, and so measure another adapter than the user thinks. */
    static void checkParameters(Options line, String[] arguments) {
        Set<BenchmarkListEntry> selected = BenchmarkList.defaultList()
                .find(
                        OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT),
                        line.getIncludes().isEmpty() ? List.of(".*") : line.getIncludes(),
                        line.getExcludes());
        if (selected.isEmpty()) {
            throw new UsageException("no command or benchmark matches " + String.join(" ", line.getIncludes()));
        }
        selected.forEach(each -> checkThreads(line, each));
        Set<String> known = new TreeSet<>();
        selected.forEach(each -> known.addAll(each.getParams().orElse(Map.of()).keySet()));
        for (String argument : arguments) {
            Matcher parameter = PARAMETER.matcher(argument);
            String name = parameter.matches() ? parameter.group(1) : "";
            if (line.getParameter(name).hasValue() && !known.contains(name)) {
                throw new UsageException("the benchmark has no parameter " + name + ", expected one of " + known);
            }
        }
        for (AdapterKind kind : AdapterKind.values()) {
            for (String name : line.getParameter(kind.toString()).orElse(List.of())) {
                UsageException.ifInvalid(() -> kind.factory(name));
            }
        }
    }

    /** JMH lets {@code -t} override {@code @Threads(1)}, with which a suite says that a second thread would break it. */
    private static void checkThreads(Options line, BenchmarkListEntry benchmark) {
        int asked = line.getThreads().orElse(1);
        int threads = Math.max(
                asked == Threads.MAX ? Runtime.getRuntime().availableProcessors() : asked,
                IntStream.of(line.getThreadGroups().orElse(new int[0])).sum());
        String name = benchmark.getUsername();
        if (threads > 1 && name.startsWith(SUITES) && benchmark.getThreads().orElse(0) == 1) {
            String advice = Stream.of("outstanding", "batch", "entries")
                    .filter(benchmark.getParams().orElse(Map.of())::containsKey)
                    .findFirst()
                    .map(parameter -> "for more load, raise -p " + parameter)
                    .orElse("it opens files that only one thread can have open");
            throw new UsageException(
                    name.substring(SUITES.length()) + " cannot run on " + threads + " threads: " + advice);
        }
    }

    private static void measure(Options line) throws IOException, RunnerException {
        String directory = line.getParameter("dir")
                .orElse(List.of(ScratchDirectory.PARENT))
                .iterator()
                .next();
        Machine machine = Machine.inspect(Files.createDirectories(Path.of(directory)));
        Collection<RunResult> all = new Runner(options(line)).run();
        // The disk is timed again, or a moment of load before the run would make a log that syncs look too fast.
        boolean hasAppends = all.stream()
                .anyMatch(result -> result.getParams().getBenchmark().startsWith(SUITES + JmhReport.APPENDS));
        double syncMicros = Math.min(
                machine.fsyncMicrosMedian(),
                (hasAppends ? Machine.inspect(Path.of(directory)) : machine).fsyncMicrosMedian());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ResultFormatFactory.getInstance(ResultFormatType.JSON, new PrintStream(bytes, true, StandardCharsets.UTF_8))
                .writeOut(all);
        JsonNode results = JSON.readTree(bytes.toByteArray());
        results.forEach(result -> ((ObjectNode) result)
                .put(JmhReport.SYNC_MICROS, syncMicros)
                .set(JmhReport.MACHINE, JSON.valueToTree(ReportTables.conditions(machine))));
        if (line.getResult().hasValue() || line.getResultFormat().hasValue()) {
            ResultFormatType format = line.getResultFormat().orElse(ResultFormatType.CSV);
            String file = line.getResult().orElse("jmh-result." + format.name().toLowerCase(Locale.ROOT));
            if (format == ResultFormatType.JSON) {
                JSON.writerWithDefaultPrettyPrinter().writeValue(Path.of(file).toFile(), results);
            } else {
                ResultFormatFactory.getInstance(format, file).writeOut(all);
            }
        }
        System.out.print("\n" + new JmhReport(results).text());
    }

    private static Options options(Options line) {
        return new OptionsBuilder()
                .parent(line)
                .addProfiler(CostProfiler.class)
                .shouldFailOnError(line.shouldFailOnError().orElse(true))
                .build();
    }
}
