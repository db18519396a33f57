package io.raftkit.consensus;

import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.Suffrage;
import io.raftkit.phrases.Durations;
import java.time.Duration;

/**
 * The changes of members that a leader makes without a request.
 *
 * @param keepVoters the number of voters beyond which learners stay spares; 0 for no limit and no replacement of voters
 * @param replaceAfter how long a voter must be unresponsive before it is swapped with a spare
 * @param removeAfter how long a spare or an observer must be unresponsive before it is removed; zero if not set
 */
public record MemberPolicy(int keepVoters, Duration replaceAfter, Duration removeAfter) {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    /** Every learner becomes a voter, and no member is replaced or removed. */
    public static final MemberPolicy NONE = new MemberPolicy(0, Duration.ofMinutes(5), Duration.ZERO);

    public MemberPolicy {
        if (keepVoters < 0) {
            throw new IllegalArgumentException("keepVoters must not be negative, but is " + keepVoters);
        }
        if (replaceAfter.compareTo(Duration.ZERO) <= 0 || replaceAfter.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("replaceAfter must be more than zero and at most 100 years, but is "
                    + Durations.text(replaceAfter));
        }
        if (removeAfter.isNegative() || removeAfter.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "removeAfter must be from zero to 100 years, but is " + Durations.text(removeAfter));
        }
    }

    /**
     * How many learners may become voters without replacing a voter; negative if there are too many voters, and
     * {@link Integer#MAX_VALUE} if {@code keepVoters} is 0.
     */
    public int freePlaces(Configuration configuration) {
        return keepVoters > 0 ? keepVoters - configuration.voters().size() : Integer.MAX_VALUE;
    }

    /**
     * Whether the member is a learner that is not promoted because the cluster has {@code keepVoters} voters already.
     */
    public boolean isSpare(Member member, Configuration configuration) {
        return member.suffrage() == Suffrage.LEARNER && freePlaces(configuration) <= 0;
    }

    /**
     * Whether the member is an observer or a spare, which may be removed for being unresponsive. Any other learner may
     * not: it could be a former voter that has lost its data and is still needed.
     */
    public boolean isDispensable(Member member, Configuration configuration) {
        return member.suffrage() == Suffrage.OBSERVER || isSpare(member, configuration);
    }

    public MemberPolicy withKeepVoters(int value) {
        return new MemberPolicy(value, replaceAfter, removeAfter);
    }

    public MemberPolicy withReplaceAfter(Duration value) {
        return new MemberPolicy(keepVoters, value, removeAfter);
    }

    public MemberPolicy withRemoveAfter(Duration value) {
        return new MemberPolicy(keepVoters, replaceAfter, value);
    }
}
