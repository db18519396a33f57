package io.raftkit.examples.accounts;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Model;
import io.raftkit.testkit.history.Operation;
import io.raftkit.testkit.history.Vocabulary;
import io.raftkit.testkit.simulation.Simulation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

@Tag("full")
public class AccountsTest {
    @RepeatedTest(5)
    void balancesAreLinearizable(RepetitionInfo seed) {
        Simulation.of(seed.getCurrentRepetition())
                .stateMachine(Accounts::new)
                .commands(random -> Bytes.utf8(anyAccount(random) + " " + random.nextInt(-9, 10)))
                .queries(random -> Bytes.utf8(anyAccount(random)))
                .linearizable(new AccountsModel(), new AccountsVocabulary())
                .run();
    }

    private static String anyAccount(RandomGenerator random) {
        return random.nextBoolean() ? "alice" : "bob";
    }

    /** The command "alice 5" adds 5 to a balance, unless it would be negative then. The query "alice" reads it. */
    static class Accounts implements StateMachine {
        private final Map<String, Long> balances = new TreeMap<>();

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            String[] words = command.toUtf8().split(" ", 2);
            long balance = balances.getOrDefault(words[0], 0L) + Long.parseLong(words[1]);
            if (balance < 0) {
                return Bytes.utf8("refused");
            }
            balances.put(words[0], balance);
            return Bytes.utf8("done");
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Long.toString(balances.getOrDefault(query.toUtf8(), 0L)));
        }

        @Override
        public Capture capture() {
            Map<String, Long> captured = Map.copyOf(balances);
            return target -> {
                DataOutputStream out = new DataOutputStream(target);
                out.writeInt(captured.size());
                for (Map.Entry<String, Long> each : captured.entrySet()) {
                    out.writeUTF(each.getKey());
                    out.writeLong(each.getValue());
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            DataInputStream in = new DataInputStream(source);
            balances.clear();
            for (int left = in.readInt(); left > 0; left--) {
                balances.put(in.readUTF(), in.readLong());
            }
        }
    }

    /** Translates "alice 5" into the call "add 5" on the object "alice". */
    record AccountsVocabulary() implements Vocabulary {
        @Override
        public Call command(Bytes command) {
            String[] words = command.toUtf8().split(" ", 2);
            return Call.of("add", Long.parseLong(words[1])).on(words[0]);
        }

        @Override
        public Call query(Bytes query) {
            return Call.of("balance", null).on(query.toUtf8());
        }

        @Override
        public Object answer(Call call, Bytes answer) {
            return answer.toUtf8();
        }
    }

    /** The balance of one account, and the answers that are right in this state. */
    record AccountsModel() implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public @Nullable Long step(Long balance, Operation operation) {
            if (operation.call().action().equals("balance")) {
                return operation.allows(Long.toString(balance)) ? balance : null;
            }
            long next = balance + (Long) operation.call().input();
            if (next < 0) {
                return operation.allows("refused") ? balance : null;
            }
            return operation.allows("done") ? next : null;
        }
    }
}
