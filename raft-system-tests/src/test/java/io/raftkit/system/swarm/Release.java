package io.raftkit.system.swarm;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.model.Bytes;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Since;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The types of one release of the simulated application. Each later release changes the first as VERSIONS.md describes.
 *
 * @param post creates the command that all releases have
 */
record Release<C extends Release.Command, S extends Release.State<S>>(
        Codec<C> codec, Function<String, C> post, S initial) {
    /** Has no schemas. */
    static final Release<First.Post, FirstState> UNTYPED = new Release<>(
            Codec.of(post -> Bytes.utf8(post.text()), bytes -> new First.Post(bytes.toUtf8())),
            First.Post::new,
            new FirstState(Books.EMPTY, Accounts.EMPTY, ""));

    static final Release<First, FirstState> FIRST =
            new Release<>(JsonCodec.of(First.class), First.Post::new, UNTYPED.initial);

    /** Adds a field to a command and to the state. */
    static final Release<WithBonus, StateWithBonus> ADDS_FIELDS = new Release<>(
            JsonCodec.of(WithBonus.class),
            text -> new WithBonus.Post(text, 0),
            new StateWithBonus(Books.EMPTY, Accounts.EMPTY, "", 0));

    static final Release<WithoutWaiting, FirstState> REMOVES_COMMAND =
            new Release<>(JsonCodec.of(WithoutWaiting.class), WithoutWaiting.Post::new, UNTYPED.initial);

    /** Removes a command, and its field in the state. */
    static final Release<WithoutWaiting, StateWithoutWaiting> REMOVES_FEATURE = new Release<>(
            REMOVES_COMMAND.codec, WithoutWaiting.Post::new, new StateWithoutWaiting(Books.EMPTY, Accounts.EMPTY));

    interface Command {
        String text();

        default int bonus() {
            return 0;
        }
    }

    interface State<S> {
        Books books();

        Accounts accounts();

        S after(Command command, Books next);
    }

    sealed interface First extends Command {
        record Post(String text) implements First {}

        record Wait(String text) implements First {}
    }

    sealed interface WithBonus extends Command {
        record Post(String text, @Since(2) int bonus) implements WithBonus {}

        record Wait(String text) implements WithBonus {}
    }

    sealed interface WithoutWaiting extends Command {
        record Post(String text) implements WithoutWaiting {}
    }

    record FirstState(Books books, Accounts accounts, String waiting) implements State<FirstState> {
        @Override
        public FirstState after(Command command, Books next) {
            return new FirstState(next, accounts.after(next), command instanceof First.Wait ? command.text() : "");
        }
    }

    interface Reordered {
        /** Has the name of the original, and so the same schema. */
        record FirstState(String waiting, Accounts accounts, Books books) implements State<Reordered.FirstState> {
            @Override
            public Reordered.FirstState after(Command command, Books next) {
                return new Reordered.FirstState(
                        command instanceof First.Wait ? command.text() : "", accounts.after(next), next);
            }
        }
    }

    record StateWithBonus(
            Books books,
            Accounts accounts,
            String waiting,
            @Since(2) long bonuses) implements State<StateWithBonus> {
        @Override
        public StateWithBonus after(Command command, Books next) {
            return new StateWithBonus(
                    next,
                    accounts.after(next),
                    command instanceof WithBonus.Wait ? command.text() : "",
                    bonuses + command.bonus());
        }
    }

    @JsonIgnoreProperties("waiting")
    record StateWithoutWaiting(Books books, Accounts accounts) implements State<StateWithoutWaiting> {
        @Override
        public StateWithoutWaiting after(Command command, Books next) {
            return new StateWithoutWaiting(next, accounts.after(next));
        }
    }

    /** This release with the fields of its state swapped, unless it changes the state anyway. */
    Release<C, ?> reordered() {
        return initial.equals(UNTYPED.initial)
                ? new Release<>(codec, post, new Reordered.FirstState("", Accounts.EMPTY, Books.EMPTY))
                : this;
    }

    <T extends State<T>> Release<C, T> withStateOf(Release<?, T> other) {
        return new Release<>(codec, post, other.initial);
    }

    Protocol<C, String, String> protocol() {
        return new Protocol<>(codec, Codec.TEXT, Codec.TEXT);
    }

    /** Draws a command that every release reads. */
    Bytes anyPost(RandomGenerator random) {
        return encodePost(Long.toHexString(random.nextLong()).repeat(random.nextInt(3)));
    }

    Bytes encodePost(String text) {
        return protocol().command(post.apply(text));
    }
}
