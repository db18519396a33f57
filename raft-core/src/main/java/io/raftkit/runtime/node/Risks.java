package io.raftkit.runtime.node;

import io.raftkit.model.Risk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The risks that parts of a node have reported and not ended yet. From any thread. */
public final class Risks {

    private final Map<String, Risk> bySubject = new LinkedHashMap<>();

    /**
     * Reports a risk until {@link #end}, in place of an earlier one with that subject.
     *
     * @param subject one of a bounded set of names, such as {@code taking snapshots}
     */
    public synchronized void begin(String subject, Risk.Kind kind, String description) {
        bySubject.put(subject, new Risk(kind, description));
    }

    /** Ends the risk with this subject, if there is one. */
    public synchronized void end(String subject) {
        bySubject.remove(subject);
    }

    /** The current risks, oldest first. */
    public synchronized List<Risk> present() {
        return List.copyOf(bySubject.values());
    }
}
