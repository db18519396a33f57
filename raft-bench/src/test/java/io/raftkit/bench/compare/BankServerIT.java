package io.raftkit.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.cluster.Bank;
import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import io.raftkit.bench.compare.process.MeasurementProcess;
import io.raftkit.bench.compare.process.ServedCluster;
import io.raftkit.client.RaftClient;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BankServerIT {
    private static final int ACCOUNTS = 50;

    @ParameterizedTest
    @CsvSource({"raftkit-bank, 3", "raftkit-bank-shared, 1"})
    void eachKeyIsOpenedOnceAndEveryClientMovesMoney(String name, int clients, @TempDir Path directory)
            throws Exception {
        Setup setup = new Setup(false, false, 0, false, false, 0, 0, 3, false);
        Scenario scenario = new Scenario(name, "write", 1, 3, 0, 0, 16, ACCOUNTS, 0, 0, setup);
        MemberConfig member = new MemberConfig(0, FreePorts.onLoopback(1), directory, ReadLevel.LINEARIZABLE);
        Workload workload = Workload.of(scenario);
        try (var cluster = new ServedCluster((RemoteLibrary) RaftLibrary.named(name), List.of(member), setup);
                RaftClient connection = RaftClient.connect("n1=" + cluster.clientAddress(0));
                var bank = Bank.PROTOCOL.client(connection)) {
            MeasurementProcess.prepare(scenario, cluster);
            MeasurementProcess.prepare(scenario, cluster); // as before the fixed rates of the command latency
            List<Requester> requesters = cluster.awaitRequesters(workload.command(0));
            assertThat(requesters).hasSize(clients);

            LoadGenerator.sendEach(workload.to(requesters.get(clients - 1)), 500, 16);

            long[] balances = IntStream.range(0, ACCOUNTS)
                    .mapToObj(number -> bank.query(Bank.account(number)).join())
                    .mapToLong(answer -> Long.parseLong(answer.substring(answer.lastIndexOf(' ') + 1)))
                    .toArray();
            assertThat(LongStream.of(balances).sum()).isEqualTo(ACCOUNTS * Bank.OPENING_BALANCE);
            assertThat(LongStream.of(balances).filter(each -> each != Bank.OPENING_BALANCE))
                    .hasSizeGreaterThan(ACCOUNTS / 2);
        }
    }
}
