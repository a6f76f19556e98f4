package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;

/**
 * Keeps an informer's objects as compressed JSON and makes each anew whenever it is asked for: as objects a thousand clusters would fill hundreds of
 * megabytes, and as good as none of them is looked at in any second. Safe for use by several threads.
 */
public final class PackedStore<T extends HasMetadata> implements ItemStore<T> {
    private final Class<T> kind;
    private final KubernetesSerialization json;
    private final UnaryOperator<T> needed;
    private final Map<String, Packed<T>> items = new ConcurrentHashMap<>();
    /** The first object's text: those of one kind are much alike, and what an object has in common with this one takes no room. */
    private volatile byte[] dictionary;

    private static final class Packed<T> {
        private final byte[] bytes;
        private final int length;
        /** Whoever looks at a cluster looks several times: until the next collection it gets the same object, which nobody may change. */
        private volatile Reference<T> made;

        private Packed(byte[] bytes, int length, T object) {
            this.bytes = bytes;
            this.length = length;
            this.made = new WeakReference<>(object);
        }
    }

    /** @param needed what of an object is kept; gets each without its managed fields, which nobody reads */
    public PackedStore(Class<T> kind, KubernetesSerialization json, UnaryOperator<T> needed) {
        this.kind = kind;
        this.json = json;
        this.needed = needed;
    }

    @Override
    public String getKey(T object) {
        return Cache.metaNamespaceKeyFunc(object);
    }

    @Override
    public T put(String key, T object) {
        ObjectMeta metadata = object.getMetadata();
        metadata.setManagedFields(null);
        // The indexes keep these two of every object, and many objects have the same.
        metadata.setNamespace(metadata.getNamespace().intern());
        metadata.setName(metadata.getName().intern());
        return unpack(items.put(key, pack(needed.apply(object))));
    }

    @Override
    public T remove(String key) {
        return unpack(items.remove(key));
    }

    @Override
    public T get(String key) {
        return unpack(items.get(key));
    }

    @Override
    public Stream<String> keySet() {
        return items.keySet().stream();
    }

    @Override
    public Stream<T> values() {
        return items.values().stream().map(this::unpack);
    }

    @Override
    public int size() {
        return items.size();
    }

    private Packed<T> pack(T object) {
        byte[] text = json.asJson(object).getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream packed = new ByteArrayOutputStream(text.length / 4);
        Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
        deflater.setDictionary(dictionary(text));
        try (var out = new DeflaterOutputStream(packed, deflater)) {
            out.write(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return new Packed<>(packed.toByteArray(), text.length, object);
    }

    private synchronized byte[] dictionary(byte[] first) {
        if (dictionary == null) {
            dictionary = first;
        }
        return dictionary;
    }

    /** null where nothing is stored, as informers want it. */
    private T unpack(Packed<T> packed) {
        if (packed == null) {
            return null;
        }
        T known = packed.made.get();
        if (known != null) {
            return known;
        }
        byte[] text = new byte[packed.length];
        Inflater inflater = new Inflater(true);
        try {
            inflater.setDictionary(dictionary);
            inflater.setInput(packed.bytes);
            int length = inflater.inflate(text);
            T made = json.unmarshal(new String(text, 0, length, StandardCharsets.UTF_8), kind);
            packed.made = new WeakReference<>(made);
            return made;
        } catch (DataFormatException e) {
            throw new IllegalStateException("cannot decode a cached object", e);
        } finally {
            inflater.end();
        }
    }
}
