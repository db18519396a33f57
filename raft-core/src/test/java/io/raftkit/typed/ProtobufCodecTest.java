package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Field;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Type;
import com.google.protobuf.Value;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.ApplyScope;
import io.raftkit.shapes.SnapshotScope;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The codec for protobuf, with messages of the protobuf library as commands. */
class ProtobufCodecTest {
    private final Codec<Value> values = ProtobufCodec.of(Value.getDefaultInstance());
    private final ProtobufCodec<Type> types = ProtobufCodec.of(Type.getDefaultInstance());

    static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
    }

    @Test
    void randomMessagesComeBackWithTheOrderOfTheirMaps() {
        for (long seed = 0; seed < 200; seed++) {
            Value value = random(new Random(seed), 0);
            Bytes encoded = values.encode(value);

            assertThat(values.decode(encoded)).as("seed %d", seed).isEqualTo(value);
            assertThat(values.decode(encoded).getStructValue().getFieldsMap().keySet())
                    .containsExactlyElementsOf(
                            value.getStructValue().getFieldsMap().keySet());
        }
    }

    private static Value random(Random random, int depth) {
        Struct.Builder struct = Struct.newBuilder();
        for (int left = random.nextInt(5) - depth; left > 0; left--) {
            struct.putFields("k" + random.nextInt(100), random(random, depth + 1));
        }
        return struct.getFieldsCount() > 0
                ? Value.newBuilder().setStructValue(struct).build()
                : Value.newBuilder().setNumberValue(random.nextDouble()).build();
    }

    @Test
    void damagedBytesAreReadOrRefusedButNeverFailOtherwise() {
        for (long seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            byte[] bytes = random(random, 0).toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(values.decode(Bytes.wrap(bytes))).isNotNull();
            } catch (IllegalArgumentException e) {
                assertThat(e).as("seed %d", seed).hasMessageStartingWith("not a Value as protobuf");
            }
        }
    }

    @Test
    void unknownFieldsAreDroppedOnlyFromCommandsOfEarlierVersions() {
        Bytes encoded = hex("12 04 1801 7801"); // fields { number: 1, 15: 1 }

        assertThatIllegalArgumentException()
                .isThrownBy(() -> types.check(encoded))
                .withMessageContaining("Field has no field 15");
        assertThat(Flavour.earlierCommand(types, encoded))
                .isEqualTo(Type.newBuilder()
                        .addFields(Field.newBuilder().setNumber(1))
                        .build());
    }

    private static <T> T result(Codec<T> codec, Bytes encoded) {
        return new Protocol<>(Codec.TEXT, Codec.TEXT, codec).result(Answers.done(encoded));
    }

    @Test
    void resultsAndEventsKeepUnknownFieldsAtAnyDepth() throws IOException {
        Bytes encoded = hex("12 04 1801 7801 7802"); // fields { number: 1, 15: 1 } 15: 2
        Type whole = Type.parseFrom(encoded.toByteArray());

        assertThat(result(types, encoded)).isEqualTo(whole);
        assertThat(types.decodeEarlier(encoded)).isEqualTo(whole);
        assertThat(ApplyScope.run(() -> types.decodeEarlier(encoded)).getSerializedSize())
                .as("apply reads as in earlier releases")
                .isEqualTo(4);
    }

    @Test
    void clientMaySendAResultBackWithTheFieldsThatItDoesNotKnow() {
        Bytes encoded = hex("12 04 1801 7801");
        Type received = result(types, encoded);

        assertThat(new Protocol<>(types, Codec.TEXT, types).command(received)).isEqualTo(encoded);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ApplyScope.run(() -> types.encode(received)))
                .withMessageContaining("Field has no field 15");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SnapshotScope(1, 1, Map.of()).run(() -> types.encode(received)))
                .withMessageContaining("Field has no field 15");
    }

    @Test
    void resultWithAnUnsetOneofAndOtherFieldsMayGainAField() {
        Codec<DynamicMessage> receipts = ProtobufShapeTest.codec("field { name: 'paid' number: 1 type: TYPE_INT64 }"
                + " oneof_decl { name: 'problem' } field { name: 'code' number: 2 type: TYPE_INT64 oneof_index: 0 }");

        assertThat(result(receipts, hex("7801")).getUnknownFields().hasField(15))
                .isTrue();
    }

    @Test
    void messageOfOneOneofFailsOnACaseThatItDoesNotKnow() {
        Codec<ListValue> lists = ProtobufCodec.of(ListValue.getDefaultInstance());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> result(values, hex("7801")))
                .withMessageContainingAll("Value has no field 15", "upgrade");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> lists.decodeEarlier(hex("0a02 7801")))
                .withMessageContaining("Value has no field 15");
        assertThat(result(values, hex("2001 7801")).getBoolValue())
                .as("a known case beside a new field")
                .isTrue();
    }

    @Test
    void unknownKindsOfCommandsAndEnumValuesAreAlwaysRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Flavour.earlierCommand(values, hex("7801")))
                .withMessageContaining("oneof");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ApplyScope.run(() -> values.decodeEarlier(hex("7801"))))
                .withMessageContaining("oneof");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> types.decodeEarlier(hex("3063")))
                .withMessageContaining("Type.syntax has no value 99");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> types.decodeEarlier(hex("0801")))
                .withMessageContaining("Type.name is not written as STRING");
    }

    @Test
    void reservedFieldsAreDroppedAndPackedEnumsAreChecked() throws IOException, DescriptorValidationException {
        FileDescriptorProto file = TextFormat.parse("""
            name: "paint.proto" syntax: "proto3"
            enum_type { name: "Colour" value { name: "RED" number: 0 } }
            message_type {
              name: "Paint" reserved_range { start: 2 end: 3 }
              field { name: "colours" number: 1 label: LABEL_REPEATED type: TYPE_ENUM type_name: "Colour" }
            }
            """, FileDescriptorProto.class);
        Codec<DynamicMessage> codec = ProtobufCodec.of(DynamicMessage.getDefaultInstance(
                FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("Paint")));

        assertThat(codec.encode(codec.decode(hex("0a020000 1005")))).isEqualTo(hex("0a020000"));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(hex("0a020001")));
    }

    @Test
    void checkReturnsTheHighestVersionInTheBytes() {
        Codec<Type> codec = types.since(2, Type.getDescriptor().findFieldByName("name"))
                .since(3, Field.getDescriptor())
                .since(4, Field.Kind.TYPE_BOOL.getValueDescriptor());

        assertThat(codec.check(hex("3001"))).isZero();
        assertThat(codec.check(hex("0a00")))
                .as("an empty name, which the message does not show")
                .isEqualTo(2);
        assertThat(codec.check(hex("1200"))).isEqualTo(3);
        assertThat(codec.check(hex("12020808 0a00"))).isEqualTo(4);
        assertThatIllegalArgumentException().isThrownBy(() -> types.since(0, Field.getDescriptor()));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> types.since(2, Field.getDescriptor().getFile()));
    }

    @Test
    void messagesNestAtMostAHundredDeep() {
        Value deepest =
                Value.newBuilder().setListValue(ListValue.getDefaultInstance()).build();
        for (int depth = 2; depth < 100; depth += 2) {
            deepest = inList(deepest);
        }
        Value deeper = inList(deepest);

        assertThat(values.decode(values.encode(deepest))).isEqualTo(deepest);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> values.encode(deeper))
                .withMessageContaining("100 deep");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> values.check(Bytes.wrap(deeper.toByteArray())))
                .withMessageContaining("100 deep");
        assertThatIllegalArgumentException().isThrownBy(() -> values.decodeEarlier(hex("7b".repeat(50_000))));
    }

    private static Value inList(Value value) {
        return Value.newBuilder()
                .setListValue(ListValue.newBuilder().addValues(value))
                .build();
    }

    @Test
    void messageWithoutItsRequiredFieldsIsNotWritten() {
        Codec<NamePart> codec = ProtobufCodec.of(NamePart.getDefaultInstance());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(NamePart.getDefaultInstance()))
                .withMessageContaining("name_part");
    }
}
