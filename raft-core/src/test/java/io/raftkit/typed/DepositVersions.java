package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.Version;
import io.raftkit.RaftNode;

/** Deployments of versions whose commands differ in one respect each. */
abstract class DepositVersions extends Deployments {
    sealed interface Plain {
        record Deposit(long amount) implements Plain {}
    }

    sealed interface WithFee {
        record Deposit(long amount, long fee) implements WithFee {}
    }

    sealed interface Reduced {
        @JsonIgnoreProperties({"fee", "tip"})
        record Deposit(long amount) implements Reduced {}
    }

    sealed interface Marked {
        record Deposit(long amount, @Since(2) long fee) implements Marked {}
    }

    sealed interface Renamed {
        record Deposit(long cents) implements Renamed {}
    }

    sealed interface Aliased {
        record Deposit(@JsonAlias("amount") long cents) implements Aliased {}
    }

    sealed interface WithTip {
        record Deposit(long amount, long tip) implements WithTip {}
    }

    sealed interface WithGift {
        record Deposit(long amount) implements WithGift {}

        record GiftDeposit() implements WithGift {}
    }

    static final Version<Plain> PLAIN = new Version<>(Plain.class, each -> ((Plain.Deposit) each).amount());
    static final Version<Reduced> REDUCED = new Version<>(Reduced.class, each -> ((Reduced.Deposit) each).amount());
    static final Version<WithFee> FEE =
            new Version<>(WithFee.class, each -> ((WithFee.Deposit) each).amount() - ((WithFee.Deposit) each).fee());
    static final Version<Marked> FEE_SINCE =
            new Version<>(Marked.class, each -> ((Marked.Deposit) each).amount() - ((Marked.Deposit) each).fee());
    static final Version<Renamed> RENAMED = new Version<>(Renamed.class, each -> ((Renamed.Deposit) each).cents());
    static final Version<Aliased> ALIASED = new Version<>(Aliased.class, each -> ((Aliased.Deposit) each).cents());
    static final Version<WithTip> TIP = new Version<>(WithTip.class, each -> ((WithTip.Deposit) each).amount());
    static final Version<WithGift> GIFT =
            new Version<>(WithGift.class, each -> each instanceof WithGift.Deposit deposit ? deposit.amount() : 7);

    <C> void begin(Version<C> version, C command) {
        startAll(version, 1);
        propose("n1", version, command);
        cluster.pass(ELECTION_TIMEOUT);
    }

    void join(Version<?> version, int declared) {
        RaftNode node = start("n4", version, declared);
        cluster.await(() -> node.health().isReady() || node.failure().isPresent());
    }
}
