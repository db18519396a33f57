package io.raftkit.system.matrix;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One combination. Each component is a dimension of the matrix, and must be an enum. */
record Cell(
        Commands commands,
        State state,
        Sharing sharing,
        Log log,
        Snapshots snapshots,
        Network network,
        WayIn wayIn,
        Wiring wiring) {

    /** The product of all dimensions, without declared states on disk, always in the same order. */
    static List<Cell> all() {
        Stream<List<Object>> rows = Stream.of(List.of());
        for (RecordComponent dimension : Cell.class.getRecordComponents()) {
            rows = rows.flatMap(row -> Stream.of(dimension.getType().getEnumConstants())
                    .map(value -> Stream.concat(row.stream(), Stream.of(value)).toList()));
        }
        return rows.map(Cell::of)
                .filter(cell -> cell.commands != Commands.DECLARED || !cell.state.isOnDisk())
                .toList();
    }

    private static Cell of(List<Object> values) {
        try {
            return (Cell) Cell.class.getDeclaredConstructors()[0].newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    Cell with(Snapshots other) {
        return new Cell(commands, state, sharing, log, other, network, wayIn, wiring);
    }

    /** The constant of each dimension. */
    List<Enum<?>> values() {
        return List.of(commands, state, sharing, log, snapshots, network, wayIn, wiring);
    }

    /** The values that decide what a node stores, and how. It treats all states on disk alike. */
    List<Object> storage() {
        return List.of(commands, state.isOnDisk(), sharing, log, snapshots);
    }

    /** The constants that decide which store has the state, how requests and messages travel, and the wiring. */
    List<Enum<?>> surroundings() {
        return List.of(state, network, wayIn, wiring);
    }

    @Override
    public String toString() {
        return values().stream().map(Enum::name).collect(Collectors.joining(","));
    }
}
