/** Internal: judges a group by the reports of its members, for the command line, the pages and the jobs. */
@NullMarked
package io.raftkit.client.verdict;

import org.jspecify.annotations.NullMarked;
