package io.raftkit.server.setup;

import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes failures for users. The messages of many Java exceptions contain only a file name. */
public final class ErrorText {
    private ErrorText() {}

    /** The failure's message, followed by its root cause unless the message already contains that. */
    public static String of(Throwable failure) {
        String what = message(failure);
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String why = message(root);
        boolean isComplete = failure instanceof BadInputException || what.contains(why);
        return isComplete ? what : what + " (" + why + ")";
    }

    private static String message(Throwable failure) {
        if (failure instanceof FileSystemException e) {
            return e.getFile() + ": " + reason(e);
        }
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }

    private static String reason(FileSystemException e) {
        return switch (e) {
            case NoSuchFileException _ -> "there is no such file";
            case AccessDeniedException _ -> "this user may not read or write it";
            case FileAlreadyExistsException _ -> "it exists already";
            case DirectoryNotEmptyException _ -> "the directory is not empty";
            case NotDirectoryException _ -> "it is not a directory";
            default -> e.getReason() == null ? e.getClass().getSimpleName() : e.getReason();
        };
    }
}
