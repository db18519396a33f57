package io.raftkit.storage.mapdb.maps;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Finds which MapDB method called a serializer or the store. MapDB's maps are final and cannot be overridden. */
final class CallStack {
    /**
     * A method reference has only a hidden frame. Without that frame, the application's call in
     * {@code a.compute(key, b::remove)} would look like a call by {@code compute} itself.
     */
    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES);

    private CallStack() {}

    /** The calling MapDB frames, innermost first, plus their caller. Skips frames of the classes in {@code passed}. */
    static List<StackFrame> below(Set<String> passed) {
        return WALKER.walk(stack -> {
            List<StackFrame> frames = new ArrayList<>();
            for (Iterator<StackFrame> each = stack.skip(1).iterator(); each.hasNext(); ) {
                StackFrame frame = each.next();
                if (!passed.contains(frame.getClassName())) {
                    frames.add(frame);
                    if (!isOfMapDb(frame)) {
                        break;
                    }
                }
            }
            return frames;
        });
    }

    static boolean isOfMapDb(StackFrame frame, Set<String> methods) {
        return isOfMapDb(frame) && methods.contains(frame.getMethodName());
    }

    private static boolean isOfMapDb(StackFrame frame) {
        return frame.getClassName().startsWith("org.mapdb.");
    }
}
