/**
 * Internal: decides when a command enters the log, so that an overload refuses its excess instead of delaying all
 * commands (ADR 0067). Times in comments are those of the default {@code requestTimeout}: see {@code AdmissionTime}.
 *
 * <pre>
 *   ProposalLoadShedder ── room ──▶ Inbox ─▶ links and disks ── commit ──▶ state machine
 *     │ no room    ▲                └──── CommitBacklog ────┘              └─ Backlog ─┘
 *     ▼            │ room             bytes, limited by CommitPace           commands
 *   ProposalQueue ─┴─ overdue ──▶ OverloadedException
 * </pre>
 *
 * <p>For example, the links carry 50 commands of 25 kB a second, and the leader gets 100 a second for 30 s:
 *
 * <pre>
 *    0 s   Commands take longer and longer. The pace is saturated, and the limit falls from 2 MiB to 1.25 MB.
 *    1 s   The limit is reached, so commands take 1 s in the log. Further ones wait in the queue.
 *   19 s   The oldest has waited 9 s, and would time out in the log. All 900 queued commands are refused.
 *          From now on, a command without room is refused at once: 50 a second succeed, each in 1 s.
 *   30 s   The load falls. The refusals end within a second, and the saturation 3 s after the last slow command.
 * </pre>
 */
@NullMarked
package io.raftkit.runtime.admission;

import org.jspecify.annotations.NullMarked;
