package io.raftkit.system.swarm;

import io.raftkit.model.Bytes;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/** Gives the simulated snapshot store what the store in files also has: a note, a checkpoint and a {@link Verifier}. */
public class VerifiedSnapshots implements SnapshotStore, CheckpointStore, Verifiable {
    private final SnapshotStore store;
    private final Replica replica;

    VerifiedSnapshots(SnapshotStore store, Replica replica) {
        this.store = store;
        this.replica = replica;
        replica.ofSnapshot.opened(false);
    }

    protected VerifiedSnapshots(VerifiedSnapshots other) {
        this(other.store, other.replica);
    }

    @Override
    public Verifier verifier() {
        return replica.ofSnapshot;
    }

    @Override
    public Bytes note() {
        return replica.note;
    }

    @Override
    public void saveNote(Bytes note) throws IOException {
        if (replica.machine.faults().isFull()) {
            throw new NoSpaceException("no space for the note");
        }
        replica.note = note;
    }

    @Override
    public void saveCheckpoint(StateMachine.Capture content) throws IOException {
        if (replica.machine.faults().isFull()) {
            throw new NoSpaceException("no space for the checkpoint");
        }
        replica.shows(replica.books, "saves a checkpoint of");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        content.writeTo(bytes);
        replica.checkpoint = Bytes.wrap(bytes.toByteArray());
    }

    @Override
    public Optional<InputStream> openCheckpoint() {
        replica.opened = StateOrigin.OWN;
        return replica.checkpoint.isEmpty() ? Optional.empty() : Optional.of(replica.checkpoint.asInputStream());
    }

    @Override
    public void deleteCheckpoint() {
        replica.checkpoint = Bytes.EMPTY;
    }

    private boolean isListed(Snapshot snapshot) {
        return !snapshot.equals(replica.corruptSnapshot) || verifier().damage().isEmpty();
    }

    @Override
    public Optional<Snapshot> latest() throws IOException {
        Optional<Snapshot> latest = store.latest();
        return latest.isEmpty() || isListed(latest.get())
                ? latest
                : list().stream().findFirst();
    }

    @Override
    public List<Snapshot> list() throws IOException {
        return store.list().stream().filter(this::isListed).toList();
    }

    @Override
    public InputStream open(Snapshot snapshot) throws IOException {
        if (snapshot.equals(replica.corruptSnapshot) && replica.ofSnapshot.read()) {
            throw new IOException("the snapshot up to " + snapshot.index() + " is corrupt");
        }
        if (replica.failsToOpen.getAsBoolean()) {
            throw new IOException("the snapshot store is unavailable");
        }
        replica.opened = replica.copies.originOf(snapshot);
        return store.open(snapshot);
    }

    private Snapshot committed(Snapshot snapshot) {
        replica.ofSnapshot.replaced();
        return snapshot;
    }

    @Override
    public Writer begin(SnapshotMetadata metadata) throws IOException {
        replica.shows(replica.books, "takes a snapshot of");
        Writer writer = store.begin(metadata);
        return new Writer() {
            @Override
            public OutputStream output() {
                return writer.output();
            }

            @Override
            public Snapshot commit() throws IOException {
                return committed(writer.commit());
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }

    @Override
    public Partial receive(Snapshot announced) throws IOException {
        Partial partial = store.receive(announced);
        return new Partial() {
            @Override
            public Snapshot announced() {
                return announced;
            }

            @Override
            public long received() {
                return partial.received();
            }

            @Override
            public void append(Bytes state) throws IOException {
                partial.append(state);
            }

            @Override
            public Snapshot commit() throws IOException {
                replica.copiedAt = announced.index();
                replica.copies.stored(announced);
                return committed(partial.commit());
            }

            @Override
            public void close() {
                partial.close();
            }
        };
    }

    @Override
    public Optional<Snapshot> incomplete() throws IOException {
        return store.incomplete();
    }

    @Override
    public void recordIncarnation(Incarnation incarnation) {
        store.recordIncarnation(incarnation);
    }

    @Override
    public Incarnation incarnationOf(Snapshot snapshot) throws IOException {
        return store.incarnationOf(snapshot);
    }

    @Override
    public void close() {
        store.close();
    }
}
