package io.raftkit.storage.mapdb;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import io.raftkit.spi.LogStore;
import jakarta.inject.Named;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Provides a {@link MapDbLogStore} in the {@link DataDirectory} of a Dagger graph. Uses the {@link MapDbOptions} that
 * the application binds, or else the defaults.
 */
@Module(includes = MapDbStorageModule.Options.class)
public interface MapDbStorageModule {
    /** The log of the node; each node needs a directory of its own. */
    @Provides
    static LogStore open(@DataDirectory Path directory, Optional<MapDbOptions> options) {
        return MapDbLogStore.open(directory, options.orElseGet(MapDbOptions::defaults));
    }

    /** The log with the default options, for Dagger components that were compiled with an earlier RaftKit release. */
    @Provides
    @Named("io.raftkit.earlier")
    static LogStore logStore(@DataDirectory Path directory) {
        return MapDbLogStore.open(directory);
    }

    /** Declares the optional binding. It is separate because a new abstract method would break the released module. */
    @Module
    interface Options {
        /** The options, if the application binds them. */
        @BindsOptionalOf
        MapDbOptions options();
    }
}
