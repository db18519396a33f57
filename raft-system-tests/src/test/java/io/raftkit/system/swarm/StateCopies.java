package io.raftkit.system.swarm;

/**
 * In three of four seeds, the snapshot stores have a directory for the copies of disputed states (ADR 0071), as the
 * shipped ones do. The other seeds stand for custom stores. {@link DivergenceRepair} deletes the copies.
 */
final class StateCopies extends Feature {
    StateCopies(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        swarm.savesStateCopies = random.nextInt(4) > 0;
    }
}
