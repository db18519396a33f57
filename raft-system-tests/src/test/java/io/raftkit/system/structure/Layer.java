package io.raftkit.system.structure;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;

/**
 * Packages with the same allowed dependencies.
 *
 * @param packages an ArchUnit pattern below the root package
 * @param mayUse the other layers that it may depend on
 */
record Layer(String packages, List<Layer> mayUse) {
    static final String ROOT = "io.raftkit";

    /** Every layer may use it. */
    static final Layer PHRASES = layer("phrases..");

    static final Layer MODEL = layer("model..");
    static final Layer LIBRARIES = layer("libraries..", MODEL);
    static final Layer ERROR = layer("error..", MODEL);
    static final Layer DEPLOYMENT = layer("deployment..", MODEL, ERROR);
    static final Layer CONSENSUS = layer("consensus..", MODEL, ERROR);
    static final Layer SPI = layer("spi..", MODEL, ERROR, CONSENSUS);
    static final Layer STORE = layer("store..", MODEL, ERROR, SPI);
    static final Layer BACKUP = layer("backup..", MODEL, ERROR, SPI);
    static final Layer SHAPES = layer("shapes..", MODEL, ERROR, SPI);
    static final Layer MACHINES = layer("machines..", MODEL, ERROR, SPI, SHAPES);
    static final Layer DAMAGE = layer("damage..", MODEL, ERROR, SPI, MACHINES, LIBRARIES);
    static final Layer SESSION = layer("session..", MODEL, ERROR, SPI, MACHINES);
    static final Layer RUNTIME = layer(
            "runtime..",
            DEPLOYMENT,
            MODEL,
            ERROR,
            CONSENSUS,
            SPI,
            BACKUP,
            DAMAGE,
            MACHINES,
            SHAPES,
            SESSION,
            LIBRARIES);
    static final Layer MEMORY = layer("memory..", DEPLOYMENT, MODEL, ERROR, CONSENSUS, SPI);
    static final Layer HOST = layer("host..", DEPLOYMENT, MODEL, ERROR, CONSENSUS, SPI, DAMAGE, STORE, RUNTIME);
    static final Layer RECOVERY = layer("recovery..", DEPLOYMENT, MODEL, ERROR, CONSENSUS, SPI, RUNTIME);
    static final Layer CODEC = layer("codec..", MODEL, ERROR, CONSENSUS, SPI);
    static final Layer REHEARSAL = layer("rehearsal..", MODEL, CONSENSUS, SPI, CODEC);
    static final Layer API = layer(
            "", DEPLOYMENT, MODEL, ERROR, CONSENSUS, SPI, MACHINES, SESSION, RUNTIME, HOST, RECOVERY, MEMORY, CODEC);
    static final Layer TYPED = layer("typed..", MODEL, ERROR, SPI, SHAPES, SESSION, API, LIBRARIES);
    static final Layer NETTY = layer("transport.netty..", DEPLOYMENT, MODEL, ERROR, CONSENSUS, SPI, CODEC, LIBRARIES);
    static final Layer CLIENT = layer(
            "client..",
            BACKUP,
            MEMORY,
            DEPLOYMENT,
            MODEL,
            ERROR,
            SPI,
            MACHINES,
            SESSION,
            RUNTIME,
            API,
            CODEC,
            NETTY,
            LIBRARIES);
    static final Layer MAPDB =
            layer("storage.mapdb..", MODEL, ERROR, CONSENSUS, SPI, SHAPES, DAMAGE, STORE, TYPED, LIBRARIES);
    static final Layer ROCKSDB = layer("storage.rocksdb..", MODEL, ERROR, SPI, SHAPES, DAMAGE, LIBRARIES, TYPED);
    static final Layer SNAPSHOT = layer("snapshot..", BACKUP, MODEL, ERROR, CONSENSUS, SPI, DAMAGE, LIBRARIES, TYPED);
    static final Layer METRICS = layer("metrics..", MODEL, ERROR, SPI, API);
    static final Layer SERVER = layer(
            "server..",
            TYPED,
            REHEARSAL,
            DEPLOYMENT,
            MODEL,
            ERROR,
            SPI,
            DAMAGE,
            RUNTIME,
            API,
            RECOVERY,
            MEMORY,
            NETTY,
            CLIENT,
            MAPDB,
            SNAPSHOT,
            METRICS,
            LIBRARIES);
    static final Layer COORDINATION =
            layer("coordination", SERVER, MODEL, ERROR, SPI, SHAPES, SESSION, API, TYPED, NETTY, MAPDB, SNAPSHOT);
    static final Layer STARTER =
            layer("coordination.spring..", MODEL, ERROR, SPI, RUNTIME, API, TYPED, NETTY, CLIENT, SERVER, COORDINATION);
    static final Layer CLI = layer(
            "cli..",
            SESSION,
            BACKUP,
            DEPLOYMENT,
            MODEL,
            ERROR,
            SPI,
            DAMAGE,
            RUNTIME,
            API,
            RECOVERY,
            CODEC,
            MEMORY,
            NETTY,
            CLIENT,
            MAPDB,
            ROCKSDB,
            SNAPSHOT,
            SERVER,
            COORDINATION);
    static final Layer TESTKIT =
            layer("testkit..", MODEL, ERROR, CONSENSUS, SPI, SESSION, RUNTIME, API, RECOVERY, MEMORY, CODEC, TYPED);
    static final Layer EXAMPLES = layer(
            "examples..",
            MODEL,
            ERROR,
            SPI,
            API,
            TYPED,
            RECOVERY,
            CODEC,
            MEMORY,
            NETTY,
            CLIENT,
            MAPDB,
            ROCKSDB,
            SNAPSHOT,
            COORDINATION,
            METRICS,
            SERVER,
            CLI,
            TESTKIT);
    static final Layer BENCH = layer(
            "bench..", MODEL, ERROR, CONSENSUS, SPI, RUNTIME, API, CODEC, MEMORY, NETTY, CLIENT, MAPDB, SNAPSHOT,
            METRICS, TYPED, SERVER, DAMAGE);

    private static Layer layer(String packages, Layer... mayUse) {
        return new Layer(packages, List.of(mayUse));
    }

    static List<Layer> all() {
        return List.of(
                LIBRARIES,
                PHRASES,
                BACKUP,
                MODEL,
                ERROR,
                CONSENSUS,
                SPI,
                DAMAGE,
                STORE,
                MACHINES,
                SHAPES,
                SESSION,
                RUNTIME,
                DEPLOYMENT,
                HOST,
                API,
                TYPED,
                RECOVERY,
                CODEC,
                REHEARSAL,
                MEMORY,
                NETTY,
                CLIENT,
                MAPDB,
                ROCKSDB,
                SNAPSHOT,
                COORDINATION,
                STARTER,
                SERVER,
                CLI,
                METRICS,
                TESTKIT,
                EXAMPLES,
                BENCH);
    }

    DescribedPredicate<JavaClass> within() {
        return resideInAPackage(packages.isEmpty() ? ROOT : ROOT + "." + packages);
    }

    /** Classes of this project that the layer must not depend on. */
    DescribedPredicate<JavaClass> forbidden() {
        DescribedPredicate<JavaClass> allowed = within().or(PHRASES.within());
        for (Layer layer : mayUse) {
            allowed = allowed.or(layer.within());
        }
        return resideInAPackage(ROOT + "..").and(not(allowed)).as("belong to none of " + mayUse);
    }

    @Override
    public String toString() {
        return packages.isEmpty() ? ROOT : packages;
    }
}
