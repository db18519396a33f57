package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The contract finds an {@code apply} that trusts the command of a timer. */
class StaleTimersTest {
    private static final Protocol<Command, String, String> PROTOCOL = new Protocol<>(
            Codec.of(command -> Bytes.utf8(command.toString()), StaleTimersTest::decode), Codec.TEXT, Codec.TEXT);

    sealed interface Command {}

    record Place(int order) implements Command {}

    record Pay(int order) implements Command {}

    record Expire(int order, long deadline) implements Command {}

    private static Command decode(Bytes bytes) {
        String[] words = bytes.toUtf8().split("\\W+", 0);
        int order = Integer.parseInt(words[2]);
        return switch (words[0]) {
            case "Place" -> new Place(order);
            case "Pay" -> new Pay(order);
            default -> new Expire(order, Long.parseLong(words[4]));
        };
    }

    enum Status {
        OPEN,
        PAID,
        EXPIRED
    }

    record Order(int id, Status status, long deadline) {}

    record State(Map<Integer, Order> orders, long lastIndex) {}

    /** Placing an order again moves its deadline. No query shows the orders. */
    static class Shop extends DeclaredStateMachine<Command, String, String, State> {
        Shop() {
            super(new State(Map.of(), 0));
        }

        boolean isDue(Order order, Expire command, long now) {
            return order.status() == Status.OPEN && order.deadline() <= now;
        }

        long recorded(ApplyContext context) {
            return 0;
        }

        @Override
        public String apply(ApplyContext context, Command command) {
            Map<Integer, Order> orders = new HashMap<>(state().orders());
            long now = context.timestamp();
            switch (command) {
                case Place(int id) -> orders.put(id, new Order(id, Status.OPEN, now + 900_000));
                case Pay(int id) -> orders.computeIfPresent(id, (_, old) -> new Order(id, Status.PAID, old.deadline()));
                case Expire expire ->
                    orders.computeIfPresent(
                            expire.order(),
                            (id, old) -> isDue(old, expire, now) ? new Order(id, Status.EXPIRED, old.deadline()) : old);
            }
            setState(new State(orders, recorded(context)));
            return "";
        }

        @Override
        public Optional<TimedCommand<Command>> nextTimer() {
            return state().orders().values().stream()
                    .filter(order -> order.status() == Status.OPEN)
                    .min(Comparator.comparingLong(Order::deadline))
                    .map(order -> new TimedCommand<>(order.deadline(), new Expire(order.id(), order.deadline())));
        }

        @Override
        public String query(String query) {
            return "";
        }
    }

    abstract static class OfShop extends StateMachineContract {
        private final Supplier<Shop> shops;

        OfShop(Supplier<Shop> shops) {
            this.shops = shops;
        }

        @Override
        protected StateMachine create() {
            return PROTOCOL.stateMachine(shops.get());
        }

        @Override
        protected Bytes anyCommand(RandomGenerator random) {
            int order = random.nextInt(5);
            return PROTOCOL.command(random.nextBoolean() ? new Place(order) : new Pay(order));
        }

        @Override
        protected Bytes anyQuery(RandomGenerator random) {
            return PROTOCOL.queries().encode("");
        }
    }

    static final class Correct extends OfShop {
        Correct() {
            super(Shop::new);
        }
    }

    static final class RecordsTheIndex extends OfShop {
        RecordsTheIndex() {
            super(() -> new Shop() {
                @Override
                long recorded(ApplyContext context) {
                    return context.index();
                }
            });
        }
    }

    static final class ExpiresPaidOrders extends OfShop {
        ExpiresPaidOrders() {
            super(() -> new Shop() {
                @Override
                boolean isDue(Order order, Expire command, long now) {
                    return order.deadline() <= now;
                }
            });
        }
    }

    static final class TrustsAMovedDeadline extends OfShop {
        TrustsAMovedDeadline() {
            super(() -> new Shop() {
                @Override
                boolean isDue(Order order, Expire command, long now) {
                    return order.status() == Status.OPEN && command.deadline() <= now;
                }
            });
        }
    }

    private static List<String> complaints(Class<?> contract) {
        return ContractRun.of(contract, "theSameCommandsGiveTheSameResultsAndStateOnEveryServer")
                .complaints();
    }

    @Test
    void applyThatChecksWhatIsDuePasses() {
        assertThat(complaints(Correct.class)).isEmpty();
    }

    @Test
    void stateMayRecordTheIndexOfAnIgnoredCommand() {
        assertThat(complaints(RecordsTheIndex.class)).isEmpty();
    }

    @Test
    void expiryOfAPaidOrderIsFoundAlthoughNoQueryShowsIt() {
        assertThat(complaints(ExpiresPaidOrders.class))
                .singleElement()
                .asString()
                .contains("cancelled or moved", "Expire", "it changes the state");
    }

    @Test
    void expiryAtADeadlineThatHasMovedIsFound() {
        assertThat(complaints(TrustsAMovedDeadline.class))
                .singleElement()
                .asString()
                .contains("cancelled or moved", "Expire");
    }
}
