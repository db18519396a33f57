package io.raftkit.typed;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;

/** Types that the JSON codec read before feature level 2 existed, each with an example. */
final class ReleasedTypes {
    record Example(Class<?> type, String json) {
        Example {
            json = json.replace('\'', '"');
        }
    }

    static final List<Example> ALL = List.of(
            new Example(Object.class, "{'a':[1,2.5,'b',null]}"),
            new Example(List.class, "[1,{'a':2}]"),
            new Example(Map.class, "{'b':1,'a':2}"),
            new Example(Box.class, "{'value':{'a':1}}"),
            new Example(Loose.class, "{'any':1,'number':2.5,'serial':'a','named':{'a':[1]},'keyed':{'1':2}}"),
            new Example(Unordered.class, "{'sums':{'b':1,'a':2},'table':{'a':1}}"),
            new Example(Keyed.class, "{'sums':{}}"),
            new Example(Drawing.class, "{'plain':{'size':1},'only':{'size':2},'parsed':'a'}"),
            new Example(Extended.class, "{'part':{'@class':'" + Plugged.class.getName() + "','size':1}}"),
            new Example(Priced.class, "{'price':1.50,'count':12345678901234567890,'pattern':'a'}"),
            new Example(Ignoring.class, "{'size':1}"),
            new Example(Outer.class, "{'inner':{'size':1}}"),
            new Example(Flat.class, "{'id':1,'size':2}"),
            new Example(Extensible.class, "{'a':1}"),
            new Example(Colour.class, "['Colour','RED']"),
            new Example(Deduced.class, "{'size':1}"),
            new Example(Failed.class, "{'cause':{'message':'a','stackTrace':[]}}"),
            new Example(Settable.class, "{'size':1}"),
            new Example(
                    Library.class,
                    "{'id':'00000000-0000-0001-0000-000000000002','at':5,'uri':'a:b','path':'file:///a','in':'de',"
                            + "'raw':'AQID','ref':'a','entry':{'a':1},'all':['RED'],'by':{'RED':1},"
                            + "'ids':{'00000000-0000-0001-0000-000000000002':1},'text':'a'}"));

    private ReleasedTypes() {}

    record Box<T>(T value) {}

    record Loose(Object any, Number number, Serializable serial, Map<String, Object> named, Map<?, ?> keyed) {}

    record Unordered(ConcurrentMap<String, Long> sums, Hashtable<String, Long> table) {}

    record Id(String value) {}

    record Keyed(Map<Id, Long> sums) {}

    static sealed class Plain {
        public int size;
    }

    static final class Fancy extends Plain {}

    @JsonDeserialize(as = Single.class)
    sealed interface Only {}

    record Single(int size) implements Only {}

    sealed interface Parsed {
        @JsonCreator
        static Parsed of(String text) {
            return new Word(text);
        }
    }

    record Word(@JsonValue String text) implements Parsed {}

    record Drawing(Plain plain, Only only, Parsed parsed) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    sealed interface Part {}

    non-sealed interface Plugin extends Part {}

    record Plugged(int size) implements Plugin {}

    record Extended(Part part) {}

    static final class Price {
        @JsonValue
        final BigDecimal value;

        Price(BigDecimal value) {
            this.value = value;
        }
    }

    record Count(@JsonValue BigInteger value) {}

    static final class Glob {
        @JsonValue
        final String text;

        private final Comparable<String> matcher;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Glob(String text) {
            this.text = text;
            this.matcher = text;
        }

        public Comparable<String> getMatcher() {
            return matcher;
        }
    }

    record Priced(Price price, Count count, Glob pattern) {}

    @JsonIgnoreProperties("named")
    record Ignoring(
            int size,
            @JsonIgnore Runnable marked,
            Runnable named,

            @JsonProperty(access = JsonProperty.Access.READ_ONLY)
            Runnable shown) {}

    @SuppressWarnings("NullAway.Init") // Jackson sets the fields
    static final class Outer {
        public Inner inner;

        @SuppressWarnings("ClassCanBeStatic") // Jackson reads inner classes
        public final class Inner {
            public int size;
        }
    }

    @SuppressWarnings("NullAway.Init") // Jackson sets the fields
    static final class Flat {
        public int id;

        @JsonUnwrapped
        public Plain plain;
    }

    static final class Extensible {
        @JsonAnyGetter
        @JsonAnySetter
        final Map<String, Object> values = new LinkedHashMap<>();
    }

    enum Colour {
        RED {}
    }

    enum Shade {
        RED
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(Sized.class), @JsonSubTypes.Type(Titled.class)})
    interface Deduced {}

    record Sized(int size) implements Deduced {}

    record Titled(String title) implements Deduced {}

    static final class Settable {
        int size;

        public void setSize(int size) {
            this.size = size;
        }
    }

    record Failed(IllegalStateException cause) {}

    @SuppressWarnings("ArrayRecordComponent") // compared as JSON
    record Library(
            UUID id,
            Date at,
            URI uri,
            Path path,
            Locale in,
            byte[] raw,
            AtomicReference<String> ref,
            Map.Entry<String, Long> entry,
            EnumSet<Shade> all,
            EnumMap<Shade, Long> by,
            Map<UUID, Long> ids,
            CharSequence text) {}
}
