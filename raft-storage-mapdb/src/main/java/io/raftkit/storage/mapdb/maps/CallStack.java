package io.raftkit.storage.mapdb.maps;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Tells which method of MapDB has called a serializer or the store. Its maps are final, so only the stack shows it. */
final class CallStack {
    private CallStack() {}

    /** The frames of MapDB below the classes that are {@code passed}, innermost first, and the one that called them. */
    static List<StackFrame> below(Set<String> passed) {
        return StackWalker.getInstance().walk(stack -> {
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
