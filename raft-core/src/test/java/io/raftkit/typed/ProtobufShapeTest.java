package io.raftkit.typed;

import static io.raftkit.shapes.Change.Kind.ADDITION;
import static io.raftkit.shapes.Change.Kind.CONFLICT;
import static io.raftkit.shapes.Change.Kind.IGNORED_FIELD;
import static io.raftkit.shapes.Change.Kind.LOST_FIELD;
import static io.raftkit.shapes.Change.Kind.LOST_VALUE;
import static io.raftkit.typed.ProtobufCodecTest.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.Described;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The shapes of protobuf messages, and their differences. */
class ProtobufShapeTest {
    private static final String AMOUNT = "field { name: 'amount' number: 1 type: TYPE_INT32 }";
    private static final String RESERVED = "reserved_range { start: 1 end: 2 }";
    private static final String NEXT = "field { name: 'next' number: 2 type_name: 'Pay' }";
    private static final String ONEOF = (AMOUNT + NEXT).replace("}", "oneof_index: 0 }") + "oneof_decl { name: 'a' }";

    static Codec<DynamicMessage> codec(String fields) {
        String file = "name: 'pay' syntax: 'proto3' enum_type { name: 'Colour' value { name: 'RED' number: 0 } }"
                + " message_type { name: 'Pay' " + fields + " }";
        try {
            return ProtobufCodec.of(DynamicMessage.getDefaultInstance(
                    FileDescriptor.buildFrom(TextFormat.parse(file, FileDescriptorProto.class), new FileDescriptor[0])
                            .findMessageTypeByName("Pay")));
        } catch (IOException | DescriptorValidationException e) {
            throw new AssertionError(e);
        }
    }

    private static Described described(String fields) {
        return Descriptions.of(codec(fields)).orElseThrow();
    }

    @Test
    void fieldsAreComparedByTheirNumbers() {
        Bytes old = described(AMOUNT + NEXT).shape();
        Map.of(
                        AMOUNT.replace("amount", "cents"),
                        List.of(),
                        AMOUNT.replace("32", "64"),
                        List.of(ADDITION),
                        AMOUNT.replace("INT", "SINT"),
                        List.of(CONFLICT),
                        AMOUNT.replace("1", "3"),
                        List.of(ADDITION, CONFLICT),
                        AMOUNT.replace("1", "3") + RESERVED,
                        List.of(ADDITION, IGNORED_FIELD),
                        "",
                        List.of(LOST_FIELD))
                .forEach((fields, expected) -> assertThat(
                                described(fields + NEXT).changesSince(old))
                        .as(fields)
                        .map(Change::kind)
                        .isEqualTo(expected));
        assertThat(described(ONEOF).changesSince(old)).map(Change::kind).containsExactly(CONFLICT);
        assertThat(described(NEXT + AMOUNT).shape()).isEqualTo(old);
        assertThat(Descriptions.of(JsonCodec.of(Long.class)).orElseThrow().changesSince(old))
                .isEmpty();
    }

    @Test
    void aNumberThatTheReaderWouldCutIsALoss() {
        Described wide = described(AMOUNT.replace("32", "64"));
        Bytes narrow = described(AMOUNT).shape();

        assertThat(wide.lossAt(hex("08 ffffffffffffffffff01"), narrow)).isEmpty();
        assertThat(wide.lossAt(hex("08 8080808008"), narrow))
                .contains(new Change(LOST_VALUE, "the field Pay.amount beyond the type int32"));
    }

    @Test
    void lossesAgreeWithTheReader() {
        String colours = "field { name: 'colours' number: 1 label: LABEL_REPEATED type_name: 'Colour' }";
        for (String fields : List.of(AMOUNT, NEXT + RESERVED, ONEOF, colours)) {
            Codec<?> codec = codec(fields);
            Described reader = described(fields);
            for (String digits : List.of("", "0800", "0801", "0a020000", "0a020001", "12020801", "1801", "08001801")) {
                Change.Kind loss = reader.lossAt(hex(digits), reader.shape())
                        .map(Change::kind)
                        .orElse(IGNORED_FIELD);
                assertThat(loss)
                        .as("%s at %s", fields, digits)
                        .isEqualTo(
                                catchThrowable(() -> Flavour.earlierCommand(codec, hex(digits))) != null
                                        ? LOST_VALUE
                                        : catchThrowable(() -> codec.decode(hex(digits))) != null
                                                ? LOST_FIELD
                                                : IGNORED_FIELD);
            }
        }
    }
}
