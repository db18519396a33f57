package io.raftkit.testkit.contract;

import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Checks the verifier of a store, if it is {@link Verifiable}. */
final class Verification {
    private static final Guarantee NO_FALSE_ALARM = new Guarantee("a verifier finds no damage in an intact store");
    private static final Guarantee FINDS =
            new Guarantee("after a pass of its verifier, a store lists no damaged snapshot");

    private Verification() {}

    static void checkIntact(Object store) {
        try {
            Optional<String> damage = Verifiable.of(store).verify();
            NO_FALSE_ALARM.check(damage.isEmpty(), "It reports " + damage.orElse(""));
        } catch (IOException e) {
            throw NO_FALSE_ALARM.violated("It fails", e);
        }
    }

    /** Runs the store's verifier, if any, and checks that the {@code taken} snapshots still listed are readable. */
    static void checkDamaged(SnapshotStore store, List<ExpectedSnapshot> taken) throws IOException {
        Verifier verifier = Verifiable.of(store);
        if (!verifier.equals(Verifier.NONE)) {
            var _ = verifier.verify();
            List<Snapshot> listed = store.list();
            taken.stream()
                    .filter(each -> listed.contains(each.snapshot()))
                    .forEach(each -> each.checkReadable(FINDS, store));
        }
    }
}
