/**
 * The seeded test of operators' mistakes, on real servers in one process.
 *
 * <p>A {@code Scenario} draws a few {@code Procedure}s of the manual. Each is a list of {@code Step}s, which a {@code
 * Slip} may change. The {@code Operator} performs them, the {@code Oracle} judges the result, and {@code Repair} brings
 * the cluster back for the next procedure.
 *
 * <p>For hosts of groups, a {@code JobScenario} runs a {@code JobProcedure} with {@code JobSlip}s. It shares the {@code
 * Fleet}, its {@code Writers} and the {@code FleetOperator} with {@code FiveHostsIT}.
 */
@NullMarked
package io.raftkit.system.mistakes;

import org.jspecify.annotations.NullMarked;
