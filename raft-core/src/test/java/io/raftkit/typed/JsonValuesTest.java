package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.raftkit.RaftNode;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Outside commands, a user's mapper works as it is configured. */
class JsonValuesTest {
    record Account(
            long totalCents,
            @Nullable Instant opened,
            @Nullable DayOfWeek payDay) {}

    record Chain(@Nullable Chain next, Instant at) {}

    private static final Account ACCOUNT = new Account(250, Instant.EPOCH, null);
    private static final Bytes WITH_MEMO = json("{'totalCents':250,'opened':'1970-01-01T00:00:00Z','memo':'a'}");

    private final ObjectMapper lenient = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static Bytes json(String text) {
        return Bytes.utf8(text.replace('\'', '"'));
    }

    private static Chain chain(int depth) {
        return new Chain(depth == 1 ? null : chain(depth - 1), Instant.EPOCH);
    }

    @ParameterizedTest
    @EnumSource
    void stateNestsDeeperThanACommand(Flavour flavour) {
        Codec<Chain> codec = flavour.of(Chain.class);

        assertThat(codec.decode(codec.encode(chain(150)))).isEqualTo(chain(150));
    }

    @Test
    void onlyALenientMapperIgnoresWhatItDoesNotKnow() {
        Codec<Account> codec =
                JsonCodec.of(Account.class, lenient.enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL));

        assertThat(codec.decode(WITH_MEMO)).isEqualTo(ACCOUNT);
        assertThat(codec.decode(json("{'totalCents':1,'payDay':'NEVER'}"))).isEqualTo(new Account(1, null, null));
        assertThat(Flavour.JACKSON_3_PLAIN_MAPPER.of(Account.class).decode(WITH_MEMO))
                .isEqualTo(ACCOUNT);
        for (Flavour strict : List.of(Flavour.JACKSON_2, Flavour.JACKSON_2_PLAIN_MAPPER, Flavour.JACKSON_3)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> strict.of(Account.class).decode(WITH_MEMO))
                    .withMessageContaining("memo");
        }
    }

    @Test
    void mapperMayBeConfiguredUntilTheFirstUseAndBothFormsAreRead() {
        Codec<Account> codec = JsonCodec.of(Account.class, lenient);
        Bytes withoutTheSetting = JsonCodec.of(Account.class, lenient).encode(ACCOUNT);
        lenient.setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        assertThat(codec.encode(ACCOUNT).toUtf8()).contains("total_cents");
        for (Bytes stored : List.of(codec.encode(ACCOUNT), withoutTheSetting)) {
            assertThat(codec.decode(stored)).isEqualTo(ACCOUNT);
            assertThat(Flavour.command(codec, stored)).isEqualTo(ACCOUNT);
        }
        for (Bytes stored : List.of(WITH_MEMO, json(WITH_MEMO.toUtf8().replace("totalCents", "total_cents")))) {
            assertThat(codec.decode(stored)).isEqualTo(ACCOUNT);
            assertThat(Flavour.earlierCommand(codec, stored)).isEqualTo(ACCOUNT);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.check(stored))
                    .withMessageContaining("memo");
        }
        assertThatIllegalArgumentException().isThrownBy(() -> codec.check(json("{'pay_day':'NEVER'}")));
    }

    interface Priced {}

    record Price(long cents, @Since(2) long tax) implements Priced {}

    @Test
    void moduleForTheTypeMayBeRegisteredAfterOf() {
        Codec<Priced> codec = JsonCodec.of(Priced.class, lenient);
        lenient.registerModule(new SimpleModule().addAbstractTypeMapping(Priced.class, Price.class));

        assertThat(codec.decode(json("{'cents':5}"))).isEqualTo(new Price(5, 0));
    }

    static final class ByTree extends JsonDeserializer<Price> {
        @Override
        public Price deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return in.getCodec().treeToValue(in.getCodec().readTree(in), Price.class);
        }
    }

    record Offer(@JsonDeserialize(using = ByTree.class) Price price) {}

    @Test
    void rulesForCommandsHoldInsideADeserializerThatCallsItsMapper() {
        Codec<Offer> codec = JsonCodec.of(Offer.class, lenient);

        assertThat(codec.check(json("{'price':{'cents':5,'tax':1}}"))).isEqualTo(2);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.check(json("{'price':{'cents':5,'fee':1}}")))
                .withMessageContaining("no field \"fee\"");
    }

    @Test
    void nodeRefusesInACommandWhatTheSameWrappedCodecReadsFromItsSnapshot() {
        Codec<Account> json = JsonCodec.of(Account.class, lenient);
        var protocol = new Protocol<>(Codec.<Account>of(json::encode, json::decode), Codec.TEXT, json);
        try (VirtualCluster cluster = new VirtualCluster()) {
            RaftNode node = start(cluster, protocol);
            assertThatThrownBy(() -> cluster.get(node.propose(WITH_MEMO)))
                    .cause()
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("memo");
            cluster.get(node.snapshot());
            cluster.stop("n1");

            assertThat(protocol.result(cluster.get(start(cluster, protocol).query(Bytes.EMPTY))))
                    .isEqualTo(ACCOUNT);
        }
    }

    private static RaftNode start(VirtualCluster cluster, Protocol<Account, String, Account> protocol) {
        RaftNode node = cluster.start(
                "n1",
                builder ->
                        builder.members("n1=n1").stateMachine(protocol.stateMachine(new Holder(protocol.commands()))));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        return node;
    }

    /** Its snapshot is that of an earlier version, which had a further field. */
    private static final class Holder implements TypedStateMachine<Account, String, Account> {
        private final Codec<Account> codec;
        private Account state = new Account(0, null, null);

        Holder(Codec<Account> codec) {
            this.codec = codec;
        }

        @Override
        public Account apply(ApplyContext context, Account command) {
            return command;
        }

        @Override
        public Account query(String query) {
            return state;
        }

        @Override
        public Capture capture() {
            return WITH_MEMO::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            state = codec.decode(Bytes.wrap(source.readAllBytes()));
        }
    }
}
