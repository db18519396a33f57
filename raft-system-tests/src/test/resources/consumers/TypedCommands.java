package demo;

import io.raftkit.typed.JsonCodec;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** Writes and reads a record with the Jackson of the application. */
public final class TypedCommands implements Callable<Void> {
    sealed interface Command {
        record Book(Instant at, Set<String> guests, Optional<String> note) implements Command {}
    }

    @Override
    public Void call() {
        JsonCodec<Command> codec = JsonCodec.of(Command.class);
        Command command = new Command.Book(Instant.EPOCH, Set.of("alice"), Optional.of("late"));
        Main.check(codec.decode(codec.encode(command)), command);
        return null;
    }
}
