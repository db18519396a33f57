package io.raftkit.testkit.simulation.page;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.model.SnapshotId;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The fields of messages for the HTML page of a run, under their names in the code. */
final class MessageFields {
    private static final int SHOWN = 8;

    private MessageFields() {}

    /** The names of the fields of a message type. */
    static List<String> names(Class<? extends Message> kind) {
        return components(kind).stream().map(RecordComponent::getName).toList();
    }

    /** The values of a message in the order of {@link #names}. */
    static List<@Nullable Object> values(Message message) {
        List<@Nullable Object> values = new ArrayList<>();
        for (RecordComponent component : components(message.getClass())) {
            try {
                values.add(shown(component.getAccessor().invoke(message)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component + " of " + message, e);
            }
        }
        return values;
    }

    /**
     * The fields of a message type, except those of type {@link Incarnation}: they are long, and do not help a reader.
     */
    private static List<RecordComponent> components(Class<? extends Message> kind) {
        List<RecordComponent> components = new ArrayList<>(List.of(kind.getRecordComponents()));
        components.removeIf(component -> component.getType() == Incarnation.class);
        return components;
    }

    private static @Nullable Object shown(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Number _, Boolean _ -> value;
            case Collection<?> values -> shownAll(values);
            case Snapshot snapshot -> snapshot.lastIncluded() + ", " + snapshot.sizeBytes() + " bytes";
            case SnapshotId snapshot -> snapshot.lastIncluded() + ", " + snapshot.sizeBytes() + " bytes";
            case SnapshotChunk chunk ->
                chunk.snapshot().lastIncluded() + ", bytes " + chunk.offset() + " to " + chunk.end() + " of "
                        + chunk.snapshot().sizeBytes();
            case Configuration configuration -> configuration.members();
            default -> value.toString();
        };
    }

    private static String shownAll(Collection<?> values) {
        StringJoiner some = new StringJoiner(" ");
        values.stream()
                .limit(SHOWN)
                .forEach(value ->
                        some.add(value instanceof LogEntry entry ? entry.id().toString() : ""));
        String ids = some.toString().trim() + (values.size() > SHOWN ? " .." : "");
        return ids.isEmpty() ? Integer.toString(values.size()) : values.size() + ": " + ids;
    }
}
