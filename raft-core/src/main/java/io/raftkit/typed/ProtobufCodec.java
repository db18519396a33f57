package io.raftkit.typed;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.ApplyScope;
import io.raftkit.shapes.Described;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.typed.json.CommandScope;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Protobuf messages in their binary format.
 *
 * <pre>{@code
 * Codec<Command> commands = ProtobufCodec.of(Command.getDefaultInstance())
 *         .since(2, Deposit.getDescriptor().findFieldByName("note"));
 * }</pre>
 *
 * <p>Unlike protobuf itself, it refuses unknown fields and enum values in commands and queries, because other nodes may
 * know them and act on them. A field whose number is {@code reserved} counts as removed, and is dropped. So is any
 * unknown field of a command that an earlier version of the application has checked. Extensions count as unknown.
 * Messages nest at most 100 deep.
 *
 * <p>Results, answers and events keep their unknown fields, as in protobuf itself. A client may send such a message
 * back in a command, which the server then checks. A message that consists of one {@code oneof} fails on a case that
 * it does not know. In any other message, a new case looks like a new field: the {@code oneof} reads as not set. An
 * unknown enum value is always refused.
 *
 * <p>A removed kind of command must not be applied as an empty command. So a command or query is refused if one of its
 * messages has both a {@code oneof} that is not set, and an unknown field. A reserved field counts as unknown if the
 * message consists of that {@code oneof}. In any other message, a node therefore refuses to start if a case becomes
 * reserved. Below feature level 4, and without a {@link Protocol}, a reserved field always counts as unknown here.
 *
 * <p>The schema identifies fields by number, so you can rename anything, and widen {@code int32}, {@code uint32} and
 * {@code sint32} to 64 bits. A node refuses to start if a field has an incompatible type or another number, or if two
 * existing fields move into one {@code oneof}.
 */
public final class ProtobufCodec<T extends Message> implements Codec<T> {
    /** The maximum nesting depth. It must not change, because all nodes must accept the same commands. */
    static final int MAX_DEPTH = 100;

    private static final String TOO_DEEP = "messages are nested more than " + MAX_DEPTH + " deep";

    private final Descriptor type;
    private final Parser<T> parser;
    private final Map<GenericDescriptor, Integer> versions;

    private final boolean trustsReserved;

    private ProtobufCodec(
            Descriptor type, Parser<T> parser, Map<GenericDescriptor, Integer> versions, boolean trustsReserved) {
        this.type = type;
        this.parser = parser;
        this.versions = versions;
        this.trustsReserved = trustsReserved;
    }

    /** A codec for messages of the same type as {@code prototype}, usually {@code Command.getDefaultInstance()}. */
    @SuppressWarnings("unchecked") // the parser of a message creates its class
    public static <T extends Message> ProtobufCodec<T> of(T prototype) {
        return new ProtobufCodec<>(
                prototype.getDescriptorForType(), (Parser<T>) prototype.getParserForType(), Map.of(), false);
    }

    /**
     * A codec that also knows which version of the application introduces a field, a type of message, an enum or an
     * enum value. It is the counterpart of {@link Since} for generated classes.
     *
     * @throws IllegalArgumentException if the version is below 1, or {@code addition} is of another kind
     */
    public ProtobufCodec<T> since(int version, GenericDescriptor addition) {
        Objects.requireNonNull(addition, "addition is null: check the name by which it was looked up");
        if (version < 1) {
            throw new IllegalArgumentException("the version must be 1 or higher, but is " + version);
        }
        if (!(addition instanceof FieldDescriptor
                || addition instanceof Descriptor
                || addition instanceof EnumDescriptor
                || addition instanceof EnumValueDescriptor)) {
            throw new IllegalArgumentException(
                    addition.getFullName() + " is not a field, a type of message, an enum or an enum value");
        }
        Map<GenericDescriptor, Integer> extended = new HashMap<>(versions);
        extended.put(addition, version);
        return new ProtobufCodec<>(type, parser, Map.copyOf(extended), false);
    }

    /** A copy that drops a reserved field beside an unset {@code oneof}. Unchecked commands keep their refusal. */
    ProtobufCodec<T> trustingReserved() {
        return new ProtobufCodec<>(type, parser, versions, true);
    }

    Described describe() {
        return new DescribedProtobuf(type);
    }

    @Override
    public Bytes encode(T value) {
        if (value == null) {
            throw new IllegalArgumentException("a " + type.getName() + " must not be null");
        }
        try {
            if (!value.isInitialized()) {
                throw new IOException("required fields are missing: " + value.getInitializationErrorString());
            }
            byte[] encoded = value.toByteArray();
            // A client may send back the unknown fields of a result, but a restore would refuse them in a snapshot.
            new Scan(encoded, isOutsideState() && SnapshotScope.current() == null).message(type, 1);
            return Bytes.wrap(encoded);
        } catch (IOException e) {
            throw new IllegalArgumentException("a " + type.getName() + " cannot be written: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            // Protobuf has no depth limit for writing. A message that overflows the stack is far beyond MAX_DEPTH.
            throw new IllegalArgumentException("a " + type.getName() + " cannot be written: " + TOO_DEEP, e);
        }
    }

    @Override
    public T decode(Bytes encoded) {
        return new Scan(encoded.toByteArray(), false).read();
    }

    @Override
    public int check(Bytes encoded) {
        Scan scan = new Scan(encoded.toByteArray(), false);
        scan.read();
        return scan.version;
    }

    @Override
    public T decodeEarlier(Bytes encoded) {
        return new Scan(encoded.toByteArray(), true).read();
    }

    @Override
    public boolean isThreadSafe() {
        return true;
    }

    /**
     * Whether this thread neither reads a command nor changes the replicated state. A state machine on bytes decodes
     * its commands inside apply, without a {@link CommandScope}.
     */
    private static boolean isOutsideState() {
        return !CommandScope.isEntered() && !ApplyScope.isEntered();
    }

    /**
     * Scans the encoded bytes of one message. Inspecting the parsed message is not enough: parsing hides a field that
     * has its default value or is overwritten, yet an older node would see that field as unknown.
     */
    private final class Scan {
        private final byte[] encoded;
        private final CodedInputStream in;
        private final boolean ignoresUnknown;
        private final boolean keepsUnknown;
        private boolean hasRemoved;
        private int version;

        Scan(byte[] encoded, boolean ignoresUnknown) {
            this.encoded = encoded;
            this.in = CodedInputStream.newInstance(encoded);
            this.ignoresUnknown = ignoresUnknown;
            this.keepsUnknown = ignoresUnknown && isOutsideState();
        }

        T read() {
            try {
                message(type, 1);
                return (hasRemoved ? DiscardUnknownFieldsParser.wrap(parser) : parser).parseFrom(encoded);
            } catch (IOException e) {
                throw new IllegalArgumentException("not a " + type.getName() + " as protobuf: " + e.getMessage(), e);
            }
        }

        /** Reads to the end of the message or group. The parser checks later that the ends match. */
        void message(Descriptor message, int depth) throws IOException {
            if (depth > MAX_DEPTH) {
                throw new IOException(TOO_DEEP);
            }
            note(message);
            BitSet chosen = new BitSet();
            int removed = 0;
            for (int tag = in.readTag(); !isEnd(tag); tag = in.readTag()) {
                int number = WireFormat.getTagFieldNumber(tag);
                FieldDescriptor field = message.findFieldByNumber(number);
                if (field == null) {
                    skipRemoved(message, tag);
                    removed = mayBeCase(message, number) ? number : removed;
                } else {
                    note(field);
                    field(field, tag, depth);
                    OneofDescriptor oneof = field.getRealContainingOneof();
                    if (oneof != null) {
                        chosen.set(oneof.getIndex());
                    }
                }
            }
            if (removed != 0 && chosen.cardinality() < message.getRealOneofs().size()) {
                throw new IOException(message.getName() + " has no field " + removed + ", which may be the missing"
                        + " case of a oneof. If the field is new, upgrade this program. If it is still in use,"
                        + " declare it as deprecated instead of removing it");
            }
        }

        /** Whether an unknown field counts as a case of a {@code oneof}, whose loss must not go unnoticed. */
        private boolean mayBeCase(Descriptor message, int number) {
            List<OneofDescriptor> oneofs = message.getRealOneofs();
            return !(keepsUnknown || (trustsReserved && message.isReservedNumber(number)))
                    || (oneofs.size() == 1
                            && oneofs.getFirst().getFieldCount()
                                    == message.getFields().size());
        }

        private static boolean isEnd(int tag) {
            return tag == 0 || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP;
        }

        private void skipRemoved(Descriptor message, int tag) throws IOException {
            int number = WireFormat.getTagFieldNumber(tag);
            // Unknown groups are always refused, because some versions of protobuf skip them without a depth limit.
            if (!(ignoresUnknown || message.isReservedNumber(number))
                    || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
                throw new IOException(message.getName() + " has no field " + number);
            }
            in.skipField(tag);
            hasRemoved = !keepsUnknown;
        }

        private void field(FieldDescriptor field, int tag, int depth) throws IOException {
            int wireType = WireFormat.getTagWireType(tag);
            boolean isPacked = field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (!isPacked && wireType != field.getLiteType().getWireType()) {
                throw new IOException(nameOf(field) + " is not written as " + field.getType());
            }
            switch (field.getType()) {
                case GROUP -> message(field.getMessageType(), depth + 1);
                case MESSAGE -> {
                    int outer = in.pushLimit(in.readRawVarint32());
                    message(field.getMessageType(), depth + 1);
                    in.checkLastTagWas(0);
                    in.popLimit(outer);
                }
                case ENUM -> {
                    if (isPacked) {
                        int outer = in.pushLimit(in.readRawVarint32());
                        while (!in.isAtEnd()) {
                            constant(field);
                        }
                        in.popLimit(outer);
                    } else {
                        constant(field);
                    }
                }
                default -> in.skipField(tag);
            }
        }

        private void constant(FieldDescriptor field) throws IOException {
            int number = in.readEnum();
            EnumValueDescriptor value = field.getEnumType().findValueByNumber(number);
            if (value == null) {
                throw new IOException(nameOf(field) + " has no value " + number);
            }
            note(field.getEnumType());
            note(value);
        }

        private static String nameOf(FieldDescriptor field) {
            return field.getContainingType().getName() + "." + field.getName();
        }

        private void note(GenericDescriptor part) {
            if (!versions.isEmpty()) {
                version = Math.max(version, versions.getOrDefault(part, 0));
            }
        }
    }
}
