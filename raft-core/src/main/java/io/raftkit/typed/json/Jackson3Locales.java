package io.raftkit.typed.json;

import java.util.IllformedLocaleException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.jdk.JDKFromStringDeserializer;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets Jackson 3 read a {@link Locale} that Jackson 2 has written. Jackson 3 writes {@code zh-Hant-TW}, and would take
 * the script in Jackson 2's {@code zh_TW_#Hant} for a variant.
 */
final class Jackson3Locales {
    private Jackson3Locales() {}

    static SimpleModule module() {
        return new SimpleModule(Jackson3Locales.class.getName())
                .addDeserializer(Locale.class, new Values())
                .addKeyDeserializer(Locale.class, new Keys());
    }

    /** Null unless the text is the {@link Locale#toString} of a locale with a script or an extension. */
    private static @Nullable Locale ofString(String text) {
        int mark = text.indexOf("_#");
        String[] base = text.substring(0, Math.max(mark, 0)).split("_", 3);
        if (base.length < 2) {
            return null;
        }
        String variant = base.length == 3 ? base[2] : "";
        Locale implied = Locale.of(base[0], base[1], variant); // ja_JP_JP and th_TH_TH imply their extensions
        try {
            return implied.toString().equals(text)
                    ? implied
                    : new Locale.Builder()
                            .setLanguageTag("und-" + text.substring(mark + 2).replace('_', '-'))
                            .setLanguage(base[0])
                            .setRegion(base[1])
                            .setVariant(variant)
                            .build();
        } catch (IllformedLocaleException _) {
            return null;
        }
    }

    private static final class Values extends StdScalarDeserializer<Locale> {
        private static final ValueDeserializer<?> STANDARD = JDKFromStringDeserializer.findDeserializer(Locale.class);

        Values() {
            super(Locale.class);
        }

        @Override
        public Locale deserialize(JsonParser in, DeserializationContext context) {
            Locale extended = in.hasToken(JsonToken.VALUE_STRING) ? ofString(in.getString()) : null;
            return extended != null ? extended : (Locale) STANDARD.deserialize(in, context);
        }

        @Override
        public Object getEmptyValue(DeserializationContext context) {
            return Locale.ROOT;
        }
    }

    private static final class Keys extends KeyDeserializer {
        private static final KeyDeserializer STANDARD = JDKKeyDeserializer.forType(Locale.class);

        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            Locale extended = ofString(key);
            return extended != null ? extended : STANDARD.deserializeKey(key, context);
        }
    }
}
