package io.raftkit.coordination.spring;

import io.raftkit.phrases.Log;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.PropertyMatches;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;

/**
 * Distinguishes an application's own properties below {@code raftkit.coordination} from misspelt RaftKit properties.
 * Misspelling {@code directory} would start an empty node, and misspelling the property of a token file would leave a
 * port open.
 */
final class UnknownProperties {
    private static final Log LOG = Log.of(UnknownProperties.class);
    private static final Pattern DASH = Pattern.compile("[-_](\\w)");
    private static final int ELEMENTS_OF_PREFIX = 2;

    private UnknownProperties() {}

    static List<ConfigurationPropertyName> of(Environment environment) {
        try {
            Binder.get(environment)
                    .bind(
                            CoordinationProperties.PREFIX,
                            Bindable.of(CoordinationProperties.class),
                            new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
            return List.of();
        } catch (BindException e) { // Spring Boot reports wrong values itself
            return e.getCause() instanceof UnboundConfigurationPropertiesException unbound
                    ? unbound.getUnboundProperties().stream()
                            .map(ConfigurationProperty::getName)
                            .toList()
                    : List.of();
        }
    }

    static void checkSpelling(Environment environment) {
        for (ConfigurationPropertyName name : of(environment)) {
            if (isMisspelt(name.subName(ELEMENTS_OF_PREFIX), CoordinationProperties.class)) {
                throw new SetupException(
                        name + " is unknown, and resembles a property of RaftKit. If it is your own, set "
                                + SetupException.property("check-spelling") + "=false",
                        null);
            }
            LOG.warn("{} is not a property of RaftKit, which ignores it", name);
        }
    }

    private static boolean isMisspelt(ConfigurationPropertyName name, Class<?> known) {
        if (name.isEmpty() || !known.isRecord()) {
            return false;
        }
        String first = DASH.matcher(name.getElement(0, ConfigurationPropertyName.Form.ORIGINAL))
                .replaceAll(dash -> dash.group(1).toUpperCase(Locale.ROOT));
        List<Field> same = fields(known, first, 0);
        int wrongLetters = Math.min(2, first.length() / 4); // short names resemble each other by chance
        return same.isEmpty()
                ? !fields(known, first, wrongLetters).isEmpty()
                : isMisspelt(name.subName(1), same.getFirst().getType());
    }

    private static List<Field> fields(Class<?> type, String name, int distance) {
        return Stream.of(PropertyMatches.forField(name, type, distance).getPossibleMatches())
                .map(match -> Objects.requireNonNull(ReflectionUtils.findField(type, match)))
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .toList();
    }
}
