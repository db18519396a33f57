package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.Described;
import io.raftkit.shapes.Schema;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The JSON schema of a type. */
final class DescribedJson implements Described {
    private final Schema.Decoder shapes = new Schema.Decoder(Schema.JSON);
    private final Schema schema;
    private final Bytes shape;
    private final Mapper mapper;
    private final Predicate<Bytes> isReadable;

    /** Creates a description. {@code isReadable} tests whether the strict decoder really accepts a value. */
    DescribedJson(Schema schema, Mapper mapper, Predicate<Bytes> isReadable) {
        this.schema = schema;
        this.shape = schema.encode(Schema.JSON);
        this.mapper = mapper;
        this.isReadable = isReadable;
    }

    @Override
    public Bytes shape() {
        return shape;
    }

    @Override
    public List<Change> changesSince(Bytes recorded) {
        return shapes.decode(recorded)
                .map(earlier -> Comparison.of(earlier, schema))
                .orElse(List.of());
    }

    @Override
    public Optional<Change> lossAt(Bytes value, Bytes shapeOfReader) {
        return shape.equals(shapeOfReader)
                ? lossAt(value, schema)
                : shapes.decode(shapeOfReader).flatMap(reader -> lossAt(value, reader));
    }

    private Optional<Change> lossAt(Bytes value, Schema reader) {
        Tree tree;
        try {
            tree = mapper.parse(value);
        } catch (JsonFailure e) {
            return Optional.empty(); // malformed JSON is rejected with any schema
        }
        Set<Change> losses = new LossyReadDetector(tree, reader, schema).found();
        if (!losses.isEmpty() && isReadable.test(value)) {
            // Mappers accept more than the schema shows, such as a single value for a list. This node can read the
            // value, so a loss that its own schema also reports is a false alarm.
            Set<Change> apparent = new LossyReadDetector(tree, schema, schema).found();
            losses.removeIf(loss -> loss.kind() != Change.Kind.IGNORED_FIELD && apparent.contains(loss));
        }
        return losses.stream().max(Comparator.comparing(Change::kind));
    }
}
