package io.raftkit.typed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson 2 read a {@link Locale} that Jackson 3 has written. Jackson 2 writes {@code zh_TW_#Hant}, and would take
 * the script in Jackson 3's {@code zh-Hant-TW} for a country.
 */
final class Jackson2Locales {
    private Jackson2Locales() {}

    static SimpleModule module() {
        return new SimpleModule(Jackson2Locales.class.getName())
                .addDeserializer(Locale.class, new Values())
                .addKeyDeserializer(Locale.class, new Keys());
    }

    /** Null unless the text is a language tag of several parts in its canonical form, as Jackson 3 writes it. */
    private static @Nullable Locale ofTag(String text) {
        Locale locale = text.contains("-") ? Locale.forLanguageTag(text) : null;
        return locale != null && locale.toLanguageTag().equals(text) ? locale : null;
    }

    private static final class Values extends StdScalarDeserializer<Locale> {
        private static final long serialVersionUID = 1;
        private static final JsonDeserializer<?> STANDARD = FromStringDeserializer.findDeserializer(Locale.class);

        Values() {
            super(Locale.class);
        }

        @Override
        public Locale deserialize(JsonParser in, DeserializationContext context) throws IOException {
            Locale tagged = in.hasToken(JsonToken.VALUE_STRING) ? ofTag(in.getText()) : null;
            return tagged != null ? tagged : (Locale) STANDARD.deserialize(in, context);
        }

        @Override
        public Object getEmptyValue(DeserializationContext context) {
            return Locale.ROOT;
        }
    }

    private static final class Keys extends KeyDeserializer {
        private static final KeyDeserializer STANDARD = StdKeyDeserializer.forType(Locale.class);

        @Override
        public Object deserializeKey(String key, DeserializationContext context) throws IOException {
            Locale tagged = ofTag(key);
            return tagged != null ? tagged : STANDARD.deserializeKey(key, context);
        }
    }
}
