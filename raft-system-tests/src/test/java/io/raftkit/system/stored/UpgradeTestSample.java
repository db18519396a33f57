package io.raftkit.system.stored;

import io.raftkit.testkit.upgrade.Application;
import io.raftkit.testkit.upgrade.Upgrade;
import java.nio.file.Path;

/** The file that an application records for the testkit's upgrade tests. */
final class UpgradeTestSample implements Sample {

    @Override
    public void write(Path directory) throws Exception {
        application(1).record(directory.resolve("sample.txt"));
    }

    @Override
    public void check(Path directory) throws Exception {
        Upgrade.of(directory.resolve("sample.txt"), application(2)).run();
    }

    private static Application<Ledger.Add, String> application(int version) {
        return Application.of(version, Ledger.PROTOCOL, () -> new Ledger(""))
                .commands(random -> Ledger.command(random.nextInt(10)))
                .queries(random -> "");
    }
}
