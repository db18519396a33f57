package io.raftkit.system.workloads;

import io.raftkit.RaftNode;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * One version of raft-core, in a class loader of its own. The workloads and the simulated machines are always those of
 * this build, so that only the library differs.
 */
public final class Library extends URLClassLoader {
    /** Loads {@code core}, the jar of raft-core, in place of the one on the class path. */
    public Library(Path core) throws IOException, URISyntaxException {
        super(classPath(core), ClassLoader.getPlatformClassLoader());
    }

    private static URL[] classPath(Path core) throws IOException, URISyntaxException {
        Path own = Path.of(RaftNode.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<URL> urls = new ArrayList<>(List.of(core.toRealPath().toUri().toURL()));
        for (String entry :
                Objects.requireNonNull(System.getProperty("java.class.path")).split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            // With logback, the nodes would log each election and overload.
            if (Files.exists(path) && !Files.isSameFile(path, own) && !entry.contains("logback-classic")) {
                urls.add(path.toUri().toURL());
            }
        }
        return urls.toArray(URL[]::new);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.startsWith(Outcome.class.getName()) ? Class.forName(name) : super.findClass(name);
    }

    /** Returns a function that runs the workload of the seed with a {@linkplain Workload#withTiming timing}. */
    public IntFunction<Outcome> workload(long seed) {
        try {
            IntFunction<?> runner = (IntFunction<?>) loadClass(WorkloadRunner.class.getName())
                    .getConstructor(long.class)
                    .newInstance(seed);
            return timing -> (Outcome) runner.apply(timing);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot load the workloads", e);
        }
    }
}
