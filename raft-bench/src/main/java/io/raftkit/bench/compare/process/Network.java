package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.cluster.SharedCertificate;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The ports, proxies and certificate that connect the members of a scenario. */
public final class Network implements AutoCloseable {
    private final List<DelayingProxy> proxies = new ArrayList<>();
    private final List<MemberConfig> members = new ArrayList<>();

    /** Starts the proxies, and creates the certificate and a directory for each member in {@code directory}. */
    public Network(Scenario scenario, Path directory) throws IOException, InterruptedException {
        Setup setup = scenario.setup();
        Path certificate = setup.tls() ? SharedCertificate.create(directory, scenario.members()) : null;
        int size = scenario.members();
        List<Integer> ports = FreePorts.onLoopback(2 * size);
        List<Integer> own = ports.subList(0, size);
        List<Integer> dialled = setup.roundTripMillis() > 0 ? ports.subList(size, 2 * size) : own;
        Duration delay = Duration.ofMillis(setup.roundTripMillis()).dividedBy(2);
        for (int i = 0; i < size; i++) {
            if (!delay.isZero()) {
                proxies.add(new DelayingProxy(dialled.get(i), own.get(i), delay));
            }
            Path data = Files.createDirectories(directory.resolve("n" + (i + 1)));
            members.add(
                    new MemberConfig(i, dialled, own.get(i), data, Workload.level(scenario.workload()), certificate));
        }
    }

    public List<MemberConfig> members() {
        return List.copyOf(members);
    }

    @Override
    public void close() {
        proxies.forEach(DelayingProxy::close);
    }
}
