package io.raftkit.system.changes;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Edits of {@code ledger.txt}, each as {@code old => new}. In {@code [a|b]}, a user who follows the manual writes {@code
 * a}, and a forgetful one {@code b}.
 */
enum Refactoring {
    ADD_FIELD("""
            String memo) => String memo, [@Since(2)|] long tip)
            return amount => return amount + tip
            "memo") => "memo", 0)
            plain(3 * n) => isNew ? new Deposit(n, "memo", 2 * n) : plain(3 * n)
            """),
    ADD_RECORD("""
            record Bonus => [@Since(2)|] record Refund(long value) implements Booking {} record Bonus
            plain(3 * n) => isNew ? new Refund(3 * n) : plain(3 * n)
            """),
    ADD_CONSTANT("""
            DOUBLE } => DOUBLE, [@Since(2)|] TRIPLE }
            plain(3 * n) => isNew ? new Interest(n, Rate.TRIPLE) : plain(3 * n)
            """),
    REMOVE_FIELD("""
            , "memo") => )
            record Deposit(int amount, String memo) => [@JsonIgnoreProperties("memo")|] record Deposit(int amount)
            """),
    REMOVE_RECORD("new Withdrawal(n) => [!isEarly ? plain(-n) :|] new Withdrawal(n)", """
            record Withdrawal => //
            new Withdrawal(n) => plain(-n)
            """),
    REMOVE_CONSTANT("new Interest(n, => [!isEarly ? plain(2 * n) :|] new Interest(n,", """
            , DOUBLE } => }
            (n, Rate.DOUBLE) => (2 * n, Rate.SINGLE)
            """),
    RENAME_FIELD("""
            int amount => [@JsonProperty("amount")|] int cents
            return amount => return cents
            """),
    RENAME_FIELD_BY_ALIAS("""
            int amount => [@JsonAlias("amount")|] int cents
            return amount => return cents
            """),
    RENAME_RECORD("""
            record Withdrawal => [@JsonTypeName("Withdrawal")|] record Payout
            new Withdrawal => new Payout
            """),
    RENAME_CONSTANT("""
            DOUBLE } => [@JsonProperty("DOUBLE")|] TWICE }
            Rate.DOUBLE => Rate.TWICE
            """),
    WIDEN_FIELD("""
            int amount => long amount
            return amount => return (int) amount
            plain(3 * n) => isNew ? new Deposit((1L << 40) + 3 * n, "memo") : plain(3 * n)
            """),
    RETYPE_FIELD("""
            int debit => [int debit, @Since(2) String text|String debit]
            return -debit => return [text == null ? -debit :|] -Long.parseLong([text|debit])
            new Withdrawal(n) => [!isNew ? new Withdrawal(n, null) :|] new Withdrawal([0,|] "" + n)
            """),
    RETYPE_RECORD("""
            record Bonus(int => record Reward(long
            Bonus bonus => [Reward|long] bonus
            bonus.points() => bonus[.points()|]
            new Bonus( => [new Reward|](
            """),
    RETYPE_CONSTANT("""
            Rate rate) => [Rate rate, @Since(2) int times|int rate])
            (rate.ordinal() + 1) => [(rate == null ? times : rate.ordinal() + 1)|rate]
            (n, Rate.DOUBLE) => (n, [isNew ? null : Rate.DOUBLE, isNew ? 2 : 0|2])
            """),
    /** Cannot be told from the removal of an unused field. */
    REMOVE_USED_FIELD("""
            record Gift(int sum, Bonus bonus) => [@JsonIgnoreProperties("bonus")|] record Gift(int sum)
            sum + bonus.points() => sum
            (n, new Bonus(3 * n)) => (4 * n)
            """),
    /** Changes no shape. */
    SWAP_NAMES("""
            SINGLE, DOUBLE => [@JsonProperty("SINGLE")|] DOUBLE, [@JsonProperty("DOUBLE")|] SINGLE
            Rate.DOUBLE => Rate.SINGLE
            """);

    private final String preparation;
    private final String edits;

    Refactoring(String edits) {
        this("", edits);
    }

    Refactoring(String preparation, String edits) {
        this.preparation = preparation;
        this.edits = edits;
    }

    String before(String template, boolean isDeclared) {
        return edit(template, isDeclared ? preparation : "", true);
    }

    String after(String template, boolean isDeclared) {
        return edit(template, edits, isDeclared);
    }

    private static String edit(String template, String edits, boolean isDeclared) {
        String source = template;
        for (String edit : edits.lines().toList()) {
            String[] sides = edit.split(" => ", 2);
            assertThat(source).containsOnlyOnce(sides[0]);
            source = source.replace(sides[0], sides[1]);
        }
        return source.replaceAll("\\[(.*?)\\|(.*?)]", isDeclared ? "$1" : "$2");
    }
}
