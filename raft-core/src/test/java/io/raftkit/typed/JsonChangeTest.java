package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.model.Bytes;
import io.raftkit.typed.json.EncodingMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands as JSON from one version of an application to the next. */
class JsonChangeTest {
    sealed interface Old {
        record Deposit(long amount) implements Old {}

        @JsonIgnoreProperties(value = "removed", ignoreUnknown = true)
        record Batch(List<Old> commands) implements Old {}
    }

    sealed interface New {
        record Deposit(
                long amount,
                @Since(2) @JsonProperty("memo") @Nullable String note,
                @Since(3) long fee,
                @Since(4) Optional<String> tag,
                @Since(5) @Nullable New then)
                implements New {}

        record Batch(List<New> commands) implements New {
            public Batch {
                commands = commands == null ? List.of() : commands;
            }
        }

        record Paint(
                Colour colour,
                Map<Colour, Long> stock,
                @Since(2) List<String> layers) implements New {
            public Paint {
                layers = layers == null ? List.of() : layers;
            }
        }

        @Since(6)
        sealed interface Admin extends New {
            record Freeze() implements Admin {}
        }
    }

    enum Colour {
        RED,
        @Since(7)
        MAUVE
    }

    static Bytes json(String text) {
        return Bytes.utf8(text.replace('\'', '"'));
    }

    @ParameterizedTest
    @EnumSource
    void newFieldsThatAreNotSetAreNotWrittenAndMissingOnesAreNotSet(Flavour flavour) {
        Codec<New> codec = flavour.of(New.class);
        New.Deposit plain = new New.Deposit(5, null, 0, Optional.empty(), null);

        assertThat(codec.encode(plain)).isEqualTo(flavour.of(Old.class).encode(new Old.Deposit(5)));
        assertThat(codec.decode(json("{'type':'Deposit','amount':5}"))).isEqualTo(plain);
        assertThat(codec.decode(json("{'type':'Deposit'}"))).hasFieldOrPropertyWithValue("amount", 0L);
        New.Deposit set = new New.Deposit(0, "", 1, Optional.of(""), plain);
        assertThat(codec.decode(codec.encode(set))).isEqualTo(set);
    }

    @ParameterizedTest
    @EnumSource
    void checkReturnsTheHighestVersionInTheBytes(Flavour flavour) {
        Codec<New> codec = flavour.of(New.class);
        Map.of(
                        "{'type':'Deposit','amount':5}", 0,
                        "{'type':'Paint','colour':'RED'}", 0,
                        "{'type':'Deposit','memo':null}", 2,
                        "{'fee':0,'type':'Deposit','memo':''}", 3,
                        "{'type':'Batch','commands':[{'type':'Deposit','tag':'a'},{'type':'Deposit'}]}", 4,
                        "{'type':'Deposit','then':{'type':'Deposit'}}", 5,
                        "{'type':'Batch','commands':[{'type':'Freeze'}]}", 6,
                        "{'type':'Paint','colour':'MAUVE'}", 7,
                        "{'type':'Paint','stock':{'MAUVE':1}}", 7)
                .forEach((text, version) ->
                        assertThat(codec.check(json(text))).as(text).isEqualTo(version));
    }

    @ParameterizedTest
    @EnumSource
    void unknownFieldsAreIgnoredOnlyInCommandsOfEarlierVersions(Flavour flavour) {
        Codec<Old> codec = flavour.of(Old.class);
        Old batch = new Old.Batch(List.of(new Old.Deposit(5)));
        for (Bytes encoded : List.of(
                json("{'type':'Batch','commands':[{'type':'Deposit','unused':{'a':[1]},'amount':5}]}"),
                json("{'type':'Batch','commands':[{'type':'Deposit','amount':5}],'unused':0}"))) {
            assertThat(codec.decodeEarlier(encoded)).isEqualTo(batch);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Flavour.command(codec, encoded))
                    .withMessageContaining("unused");
            assertThatIllegalArgumentException().isThrownBy(() -> codec.check(encoded));
        }
        assertThat(codec.decode(
                        json("{'type':'Batch','removed':1,'commands':[{'type':'Deposit','amount':5,'a':null}]}")))
                .isEqualTo(batch);
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decodeEarlier(json("{'type':'Freeze'}")));
    }

    @Test
    void theUsersMapperNeitherGuessesNorInsistsOnNewFields() {
        Codec<New> codec = JsonCodec.of(
                New.class,
                new ObjectMapper()
                        .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                        .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                        .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE));

        assertThat(codec.check(json("{'type':'Deposit','amount':5}"))).isZero();
        for (String text :
                List.of("{'type':'Paint','colour':'TEAL'}", "{'type':'Batch','commands':[{'type':'Rob'}]}")) {
            assertThatIllegalArgumentException().isThrownBy(() -> Flavour.earlierCommand(codec, json(text)));
        }
    }

    @Test
    void clientIgnoresFieldsThatALaterVersionHasAddedToAResult() {
        Protocol<String, String, Old> protocol = new Protocol<>(Codec.TEXT, Codec.TEXT, JsonCodec.of(Old.class));

        assertThat(protocol.result(Answers.done(json("{'type':'Deposit','amount':5,'fee':1}"))))
                .isEqualTo(new Old.Deposit(5));
    }

    record Demanding(@JsonProperty(required = true) long amount) {}

    @ParameterizedTest
    @EnumSource
    void requiredFieldMustBePresent(Flavour flavour) {
        Codec<Demanding> codec = flavour.of(Demanding.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(json("{}")))
                .withMessageContaining("amount");
    }

    @ParameterizedTest
    @EnumSource
    void newListThatDefaultsToEmptyNeedsNoNewVersion(Flavour flavour) {
        Codec<New> codec = flavour.of(New.class);
        New paint = new New.Paint(Colour.RED, Map.of(), List.of());

        Bytes command = Ledger.protocol(codec).command(paint);
        assertThat(codec.check(command)).isZero();
        assertThat(codec.decode(command)).isEqualTo(paint);
        assertThat(codec.encode(paint).toUtf8()).as("as a stored key").endsWith("\"layers\":[]}");
    }

    @ParameterizedTest
    @EnumSource
    void storedValuesKeepTheirReleasedBytes(Flavour flavour) {
        @JsonFormat(shape = JsonFormat.Shape.ARRAY)
        record Pair(int a, @Since(2) int b) {}
        record Key(@Since(2) Object any, Pair pair) {}

        assertThat(flavour.of(Key.class).encode(new Key(Optional.empty(), new Pair(1, 0))))
                .isEqualTo(json("{'any':null,'pair':[1,null]}"));
    }

    static final class Job {
        @Since(2)
        public int retries = 3;

        @Since(3)
        public int delay;
    }

    @ParameterizedTest
    @EnumSource
    void zeroIsWrittenIfAMissingFieldHasAnotherValue(Flavour flavour) {
        Job job = new Job();
        job.retries = 0;

        assertThat(flavour.of(Job.class).encode(job)).isEqualTo(json("{'retries':0}"));
        assertThat(EncodingMode.EARLIER_RESULT.run(() -> flavour.of(Job.class).encode(job)))
                .isEqualTo(json("{}"));
    }

    record Made(long amount, @Since(2) long fee) {
        @JsonCreator
        static Made of(@JsonProperty("fee") long first, @JsonProperty("amount") long second) {
            return new Made(second, first);
        }
    }

    @ParameterizedTest
    @EnumSource
    void versionIsFoundBehindAFactory(Flavour flavour) {
        Codec<Made> codec = flavour.of(Made.class);

        assertThat(codec.check(codec.encode(new Made(5, 1)))).isEqualTo(2);
        assertThat(codec.encode(new Made(5, 0))).isEqualTo(json("{'amount':5}"));
    }

    @ParameterizedTest
    @EnumSource
    void fractionForAWholeNumberIsRefusedOnlyBeforeTheLog(Flavour flavour) {
        Codec<Old> codec = flavour.of(Old.class);
        CommandReader<Old> wrapped = new CommandReader<>(Codec.of(codec::encode, codec::decode));
        for (String number : List.of("5.99", "599e-2")) {
            Bytes command = json("{'amount':" + number + ",'type':'Deposit'}");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.check(command))
                    .withMessageContaining("Deposit.amount must be a whole number");
            assertThatIllegalArgumentException().isThrownBy(() -> wrapped.check(command));
            assertThat(List.of(codec.decode(command), Flavour.command(codec, command)))
                    .containsOnly(new Old.Deposit(5));
        }
        assertThat(codec.check(json("{'type':'Deposit','amount':5.0}"))).isZero();
    }
}
