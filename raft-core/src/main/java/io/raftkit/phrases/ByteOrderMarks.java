package io.raftkit.phrases;

/** Removes the marks that some editors write at the start of a file, and that the JDK's decoders keep. */
public final class ByteOrderMarks {
    private ByteOrderMarks() {}

    /** The text without marks, whether it was decoded as UTF-8 or as ISO 8859-1. Concatenated files have several. */
    public static String removedFrom(String text) {
        return text.replace("\uFEFF", "").replace("\u00EF\u00BB\u00BF", "");
    }
}
