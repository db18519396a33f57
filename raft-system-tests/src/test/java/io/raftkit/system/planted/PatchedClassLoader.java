package io.raftkit.system.planted;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Loads its own copy of every class of this project, with some of them replaced. All other classes come from the
 * parent.
 */
final class PatchedClassLoader extends ClassLoader {
    private static final String OWN = "io.raftkit.";

    private final Map<String, byte[]> changed;

    /**
     * Creates a class loader.
     *
     * @param changed bytes of the replaced classes by name
     */
    PatchedClassLoader(Map<String, byte[]> changed) {
        super(PatchedClassLoader.class.getClassLoader());
        this.changed = Map.copyOf(changed);
    }

    /**
     * Creates an object of this loader's copy of a class, which runs seeds with the classes of this loader.
     *
     * @param features the argument of the constructor; empty for the constructor without parameters
     */
    LongConsumer create(Class<? extends LongConsumer> simulation, List<String> features) {
        try {
            Class<? extends LongConsumer> own = loadClass(simulation.getName()).asSubclass(LongConsumer.class);
            return features.isEmpty()
                    ? own.getDeclaredConstructor().newInstance()
                    : own.getDeclaredConstructor(List.class).newInstance(features);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = changed.containsKey(name) ? changed.get(name) : unchanged(name);
        return defineClass(name, bytes, 0, bytes.length);
    }

    private byte[] unchanged(String name) throws ClassNotFoundException {
        try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
