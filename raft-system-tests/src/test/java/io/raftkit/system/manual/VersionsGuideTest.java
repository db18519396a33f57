package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.upgrade.Application;
import io.raftkit.testkit.upgrade.Upgrade;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Since;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recipes of docs/guides/VERSIONS.md. */
@Tag("check") // runs in that stage
@Tag("full")
class VersionsGuideTest {
    private static final Protocol<Buy, String, Long> PROTOCOL =
            new Protocol<>(JsonCodec.of(Buy.class), Codec.TEXT, JsonCodec.of(Long.class));

    record Buy() {}

    record Amount(long amount) {}

    record Cents(long cents) {}

    record Renamed(@JsonProperty("amount") long cents) {}

    record Extended(long amount, @Since(2) long bonus) {}

    @JsonIgnoreProperties("bonus")
    record Reduced(long amount) {}

    static class OldShop extends DeclaredStateMachine<Buy, String, Long, Long> {
        OldShop() {
            super(0L);
        }

        long price(ApplyContext context) {
            return 50;
        }

        @Override
        public Long apply(ApplyContext context, Buy command) {
            setState(state() + price(context));
            return state();
        }

        @Override
        public Long query(String any) {
            return state();
        }
    }

    static final class Shop extends OldShop {
        @Override
        long price(ApplyContext context) {
            return context.applicationVersion() >= 2 ? 60 : 50;
        }
    }

    static final class UnguardedShop extends OldShop {
        @Override
        long price(ApplyContext context) {
            return 60;
        }
    }

    record Sales(List<Long> sold) {}

    record IndexedSales(
            List<Long> sold,
            @Since(2) Set<Long> index,
            @Since(2) boolean isIndexed) {}

    static final class Scanning extends DeclaredStateMachine<Buy, String, Long, Sales> {
        Scanning() {
            super(new Sales(List.of()));
        }

        @Override
        public Long apply(ApplyContext context, Buy command) {
            setState(new Sales(Stream.concat(state().sold().stream(), Stream.of(context.index()))
                    .toList()));
            return query("");
        }

        @Override
        public Long query(String any) {
            return state().sold().stream().distinct().count();
        }
    }

    static final class Indexing extends DeclaredStateMachine<Buy, String, Long, IndexedSales> {
        Indexing() {
            super(new IndexedSales(List.of(), Set.of(), false));
        }

        @Override
        public Long apply(ApplyContext context, Buy command) {
            if (context.applicationVersion() >= 2 && !state().isIndexed()) {
                setState(new IndexedSales(state().sold(), new TreeSet<>(state().sold()), true));
            }
            Set<Long> index = new TreeSet<>(state().index());
            if (state().isIndexed()) {
                index.add(context.index());
            }
            List<Long> sold = Stream.concat(state().sold().stream(), Stream.of(context.index()))
                    .toList();
            setState(new IndexedSales(sold, index, state().isIndexed()));
            assertThat(query("")).isEqualTo(sold.size());
            return query("");
        }

        @Override
        public Long query(String any) {
            return state().isIndexed()
                    ? state().index().size()
                    : state().sold().stream().distinct().count();
        }
    }

    @Test
    void firstCommandOfTheNewVersionFillsAnIndex() {
        var scanning = Application.of(1, PROTOCOL, Scanning::new)
                .commands(random -> new Buy())
                .queries(random -> "");
        var indexing = Application.of(2, PROTOCOL, Indexing::new)
                .commands(random -> new Buy())
                .queries(random -> "");

        Upgrade.of(scanning, indexing).run();
    }

    @Test
    void guardedChangePassesAndOneWithoutANewVersionIsFound() {
        var released = Application.of(1, PROTOCOL, OldShop::new)
                .commands(random -> new Buy())
                .queries(random -> "revenue");
        var next = Application.of(2, PROTOCOL, Shop::new)
                .commands(random -> new Buy())
                .queries(random -> "revenue");

        Upgrade.of(released, next).run();

        var unnumbered = Application.of(1, PROTOCOL, UnguardedShop::new)
                .commands(random -> new Buy())
                .queries(random -> "revenue");
        assertThatThrownBy(Upgrade.of(released, unnumbered)::run).hasMessageContaining("has different effects");
    }

    @Test
    void clientThatIsUpgradedFirstReadsARenamedFieldAsUnsetUnlessItIsRequired() {
        record Required(@JsonProperty(required = true) long cents) {}

        assertThat(oldResultAs(Renamed.class)).isEqualTo(new Renamed(5));
        assertThat(oldResultAs(Cents.class)).isEqualTo(new Cents(0));
        assertThatThrownBy(() -> oldResultAs(Required.class)).hasMessageContaining("cents");
    }

    private static <R> R oldResultAs(Class<R> type) {
        Bytes withStatus = Bytes.utf8("\1{\"amount\":5}");
        return new Protocol<>(Codec.TEXT, Codec.TEXT, JsonCodec.of(type)).result(withStatus);
    }

    @Test
    void rowsStayReadable() {
        Bytes old = JsonCodec.of(Amount.class).encode(new Amount(5));
        Codec<Extended> extended = JsonCodec.of(Extended.class);

        assertThat(extended.encode(new Extended(5, 0))).isEqualTo(old);
        assertThat(extended.decode(old)).isEqualTo(new Extended(5, 0));
        assertThat(JsonCodec.of(Renamed.class).decode(old)).isEqualTo(new Renamed(5));
        assertThat(JsonCodec.of(Reduced.class).decode(extended.encode(new Extended(5, 1))))
                .isEqualTo(new Reduced(5));
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        String page = Files.readString(Path.of("../docs/guides/VERSIONS.md"));
        int start = page.indexOf("var released");

        assertThat(Files.readString(Path.of("src/test/java/io/raftkit/system/manual/VersionsGuideTest.java")))
                .containsIgnoringWhitespaces(page.substring(start, page.indexOf("```", start)));
    }
}
