package io.raftkit.typed;

import io.raftkit.error.StateMachineException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.shapes.Described;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Checked;
import io.raftkit.typed.json.CommandScope;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decodes the commands of a typed state machine, so that each is applied on all nodes or on none (ADR 0030).
 *
 * <pre>
 *   entry                              read by         if that fails
 *   below feature level 2              decodeLegacy    refused
 *   not checked                        decode          refused
 *   checked                            decode          the node stops
 *   checked by an earlier version      decodeEarlier   the node stops
 * </pre>
 */
final class CommandReader<C> implements RiskSource {
    private static final Log LOG = Log.of(CommandReader.class);

    /** Bounds the search in a chain of causes, which may have a cycle. */
    private static final int MAX_CAUSES = 32;

    /** The maximum number of distinct ignored fields to warn about. Each is logged once. */
    private static final int MAX_IGNORED_FIELDS = 16;

    private final Codec<C> codec;
    private final Codec<C> ofChecked;
    private volatile Codec<C> ofProposals;
    private final boolean isThreadSafe;
    private long skipped;
    private final Set<String> ignoredFields = new HashSet<>();
    private volatile List<Risk> risks = List.of();

    CommandReader(Codec<C> codec) {
        this.codec = codec;
        this.ofChecked = Descriptions.trustingReserved(codec);
        this.ofProposals = codec;
        this.isThreadSafe = codec.isThreadSafe();
    }

    /** Computes the schema of the commands; empty if the codec has none. */
    Optional<Described> describe() {
        return Descriptions.of(ofChecked);
    }

    /** Accepts all new commands that {@link #read} accepts, which would stop a member of release 0.10.0. */
    void trustReserved() {
        ofProposals = ofChecked;
    }

    /** Calls {@link Codec#check}. Thread-safe. */
    int check(Bytes command) {
        return exclusively(() -> CommandScope.check(() -> ofProposals.check(command)));
    }

    /** Calls {@link Codec#decode} in a {@link CommandScope}, which makes JSON codecs strict. Thread-safe. */
    C decode(Bytes command) {
        return strictly(() -> ofProposals.decode(command));
    }

    private <T> T strictly(Supplier<T> decoder) {
        return exclusively(() -> CommandScope.read(decoder));
    }

    /** Runs code that may use the command codec. Holds a lock unless that codec is thread-safe. */
    <T> T exclusively(Supplier<T> use) {
        return exclusively(codec, use);
    }

    /**
     * Runs code that uses the codec {@code used}. Holds the lock unless both that codec and the command codec are
     * thread-safe, because command checks and two-step queries ({@code captureQuery}) run on other threads.
     */
    <T> T exclusively(Codec<?> used, Supplier<T> use) {
        if (isThreadSafe && used.isThreadSafe()) {
            return use.get();
        }
        synchronized (this) {
            return use.get();
        }
    }

    /**
     * Reads a committed command.
     *
     * @throws IllegalArgumentException if the command must be skipped. Any other exception must stop the node
     */
    C read(ApplyContext context, Bytes command) {
        return context.checked() == Checked.NO ? readUnchecked(context, command) : readChecked(context, command);
    }

    private C readChecked(ApplyContext context, Bytes command) {
        boolean isEarlier = context.checked() == Checked.BY_EARLIER_VERSION;
        try {
            C value = strictly(() -> isEarlier ? ofChecked.decodeEarlier(command) : ofChecked.decode(command));
            if (isEarlier && ignoredFields.size() < MAX_IGNORED_FIELDS) {
                objection(ofChecked, command)
                        .filter(ignoredFields::add)
                        .ifPresent(reason -> warnOfIgnoredField(context, reason));
            }
            return value;
        } catch (IllegalArgumentException e) {
            String remedy = isEarlier
                    ? "An earlier version wrote it: start this node with a version that still reads it,"
                            + " and take a snapshot before you upgrade it again"
                    : remedyWithinVersion(context);
            throw new StateMachineException(
                    "entry " + entry(context) + " has a command that other nodes apply, but this version of the"
                            + " application cannot read it: " + e.getMessage() + ". " + remedy,
                    e);
        }
    }

    /**
     * Lists the fixes for a removed field and for a new field, the more likely fix first. Once the cluster records
     * schemas, a command with a new field is rejected before it reaches the log, so a removed field is the likely
     * cause.
     */
    private static String remedyWithinVersion(ApplyContext context) {
        String ifRemoved = "If you have removed the field, declare a higher applicationVersion";
        String ifNew = "If the field or type is new, upgrade this node, which then goes on; nothing is lost. To avoid"
                + " this, mark new fields and types with @Since, or let Codec.check return their version:"
                + " neither a lenient mapper nor a test of applicationVersion() in apply is enough";
        return context.features() >= Levels.SHAPES ? ifRemoved + ". " + ifNew : ifNew + ". " + ifRemoved;
    }

    /** Why {@link Codec#decode} refuses a command; empty if it does not. */
    private Optional<String> objection(Codec<C> reader, Bytes command) {
        try {
            var _ = strictly(() -> reader.decode(command));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Warns because the ignored field may have been renamed, not removed, which changes the command's effect. */
    private void warnOfIgnoredField(ApplyContext context, String reason) {

        LOG.warn(
                "the command in entry {} is from an earlier version, and a part of it is ignored: {}. That is safe for"
                        + " a field that apply never used. If the field was used or renamed, this node now differs"
                        + " from the others: stop it, and start it with a version that reads the field",
                entry(context),
                reason);
    }

    private C readUnchecked(ApplyContext context, Bytes command) {
        boolean isLegacy = context.features() < Levels.REVISED_RULES;
        try {
            return isLegacy ? exclusively(() -> codec.decodeLegacy(command)) : strictly(() -> codec.decode(command));
        } catch (IllegalArgumentException e) {
            if (!isLegacy) {
                throwErrorIn(e);
            }
            boolean isTooEarly = isLegacy && objection(codec, command).isEmpty();
            // If only the legacy decoder fails, all nodes reject the command alike, so there is no risk to report.
            if (!isTooEarly && risks.isEmpty()) {
                risks = List.of(skippedAt(context));
            }
            IllegalArgumentException reason = isTooEarly
                    ? new IllegalArgumentException(
                            "it needs feature level 2, which the cluster did not have yet: " + e.getMessage(), e)
                    : e;
            warn(context, reason);
            throw reason;
        }
    }

    /**
     * The risk for a skipped command. Omits the parser's message, which may quote the command, and users with only the
     * monitor role can see risks.
     */
    private static Risk skippedAt(ApplyContext context) {
        return new Risk(
                Risk.Kind.STATE_IN_DOUBT,
                "the command in entry " + entry(context) + " cannot be read and was skipped, but another node or"
                        + " version may have applied it: see the log, and start a version that reads it. If it"
                        + " was never valid, take a snapshot and restart the node");
    }

    /**
     * Rethrows an {@link Error} that a parser has wrapped. An error such as running out of memory is local to this
     * node, so treating it as an invalid command would make the replicas diverge.
     */
    private static void throwErrorIn(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof Error error) {
                throw error;
            }
        }
    }

    private void warn(ApplyContext context, IllegalArgumentException reason) {
        if (Long.bitCount(++skipped) == 1) { // the 1st, 2nd, 4th, ..: a replay may skip the whole log
            LOG.warn(
                    "the command in entry {} cannot be read and is skipped ({} so far): {}. It was appended without a"
                            + " check, so another node or version may have applied it. If you have changed the types"
                            + " of commands, start this node with a version that reads it",
                    entry(context),
                    skipped,
                    reason.getMessage());
        }
    }

    static String entry(ApplyContext context) {
        return context.index() + "@" + context.term();
    }

    @Override
    public List<Risk> risks() {
        return risks;
    }
}
