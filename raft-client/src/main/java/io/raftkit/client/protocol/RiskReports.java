package io.raftkit.client.protocol;

import io.raftkit.model.Risk;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the list of risks, which comes after the version in the report of a server or host. */
final class RiskReports {

    /** A description may quote any exception, and {@code writeUTF} takes at most 65,535 bytes. */
    private static final int MAX_CHARACTERS = 2000;

    private static final int MAX_RISKS = 100;

    private RiskReports() {}

    static void write(List<Risk> risks, DataOutputStream target) throws IOException {
        List<Risk> sent = risks.stream().limit(MAX_RISKS).toList();
        target.writeInt(sent.size());
        for (Risk risk : sent) {
            String text = risk.description();
            target.writeUTF(risk.kind().label());
            target.writeUTF(text.substring(0, Math.min(text.length(), MAX_CHARACTERS)));
        }
    }

    static List<Risk> read(DataInputStream source) throws IOException {
        List<Risk> risks = new ArrayList<>();
        for (int left = source.readInt(); left > 0; left--) {
            risks.add(new Risk(Risk.Kind.ofLabel(source.readUTF()), source.readUTF()));
        }
        return List.copyOf(risks);
    }
}
