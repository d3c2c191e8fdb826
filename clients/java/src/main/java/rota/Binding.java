package rota;

import static java.util.Map.entry;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Gives what {@link JsonReader} has read the type that a method asks for. */
final class Binding {
    /** Read from their text, since templates write even numbers as strings. */
    private static final Map<Class<?>, Function<String, ?>> SCALARS = Map.ofEntries(
            scalar(String.class, text -> text),
            scalar(Boolean.class, Map.of("true", true, "false", false)::get),
            scalar(Byte.class, text -> new BigDecimal(text).byteValueExact()),
            scalar(Short.class, text -> new BigDecimal(text).shortValueExact()),
            scalar(Integer.class, text -> new BigDecimal(text).intValueExact()),
            scalar(Long.class, text -> new BigDecimal(text).longValueExact()),
            scalar(Float.class, Float::valueOf),
            scalar(Double.class, Double::valueOf),
            scalar(BigInteger.class, BigInteger::new),
            scalar(BigDecimal.class, BigDecimal::new),
            scalar(UUID.class, UUID::fromString),
            scalar(Duration.class, Duration::parse),
            scalar(Instant.class, Instant::parse),
            scalar(LocalDate.class, LocalDate::parse),
            scalar(LocalTime.class, LocalTime::parse),
            scalar(LocalDateTime.class, LocalDateTime::parse),
            scalar(OffsetDateTime.class, OffsetDateTime::parse),
            scalar(ZonedDateTime.class, ZonedDateTime::parse),
            scalar(OffsetTime.class, OffsetTime::parse),
            scalar(MonthDay.class, MonthDay::parse),
            scalar(Year.class, Year::parse),
            scalar(YearMonth.class, YearMonth::parse));
    private static final Set<Class<?>> CONTAINERS =
            Set.of(List.class, Set.class, Map.class, Optional.class);

    private Binding() {}

    static boolean isScalar(Class<?> type) {
        return SCALARS.containsKey(type);
    }

    /** Throws {@code IllegalArgumentException} if no JSON could ever be bound to the type. */
    static void check(Type type) {
        check(type, new HashSet<>());
    }

    /** Throws {@code IllegalArgumentException} with the path of a value that does not fit. */
    static Object bind(Object value, Type type, String path) {
        Class<?> raw = raw(type);
        if (raw == Optional.class) {
            return Optional.ofNullable(bind(value, argument(type, 0), path));
        } else if (value == null && type instanceof Class<?> plain && plain.isPrimitive()) {
            throw new IllegalArgumentException(path + " is missing");
        } else if (value == null || raw == Object.class) {
            return Verbatim.resolve(value);
        } else if (value instanceof Map<?, ?> members) {
            return raw.isRecord() ? record(members, raw, path) : map(members, type, path);
        } else if (value instanceof List<?> items) {
            return collection(items, type, path);
        } else if (value instanceof String text && (text.startsWith("[") || text.startsWith("{"))
                && (raw.isRecord() || CONTAINERS.contains(raw))) {
            // That is how a template brings in the result of another job.
            return bind(JsonReader.readExactly(text), type, path);
        }
        return parse(value.toString(), raw).orElseThrow(() -> misfit(path, type));
    }

    /** The class of the type's values, which for a primitive is its box. */
    static Class<?> raw(Type type) {
        if (type instanceof Class<?> plain) {
            return plain.isPrimitive() ? MethodType.methodType(plain).wrap().returnType() : plain;
        } else if (type instanceof ParameterizedType generic) {
            return raw(generic.getRawType());
        }
        throw unsupported(type);
    }

    static IllegalArgumentException unsupported(Type type) {
        return new IllegalArgumentException(type.getTypeName() + " cannot be in a payload; "
                + "use a record, a Map or a List, or first set your JSON mapper with mapper(...)");
    }

    private static void check(Type type, Set<Type> seen) {
        Class<?> raw = raw(type);
        if (!seen.add(type) || raw == Object.class || raw.isEnum() || isScalar(raw)) {
            return;
        } else if (raw.isRecord()) {
            for (Method accessor : RecordType.of(raw).accessors()) {
                check(accessor.getGenericReturnType(), seen);
            }
        } else if (CONTAINERS.contains(raw)) {
            for (int index = 0; index < raw.getTypeParameters().length; index++) {
                check(argument(type, index), seen);
            }
        } else {
            throw unsupported(type);
        }
    }

    private static Optional<?> parse(String text, Class<?> type) {
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(text))
                    .findAny();
        }
        try {
            return Optional.ofNullable(SCALARS.get(type)).map(parser -> parser.apply(text));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private static Object record(Map<?, ?> members, Class<?> type, String path) {
        RecordType record = RecordType.of(type);
        record.checkNames(members.keySet(), path);
        List<Object> components = new ArrayList<>();
        for (Method accessor : record.accessors()) {
            String name = accessor.getName();
            Type wanted = accessor.getGenericReturnType();
            components.add(bind(members.get(name), wanted, path + "." + name));
        }
        return record.make(components.toArray());
    }

    private static Object map(Map<?, ?> members, Type type, String path) {
        if (raw(type) != Map.class) {
            throw misfit(path, type);
        }
        Map<Object, Object> map = new LinkedHashMap<>();
        members.forEach((name, member) -> map.put(
                bind(name, argument(type, 0), "a key of " + path),
                bind(member, argument(type, 1), path + "." + name)));
        return map;
    }

    private static Object collection(List<?> items, Type type, String path) {
        if (raw(type) != List.class && raw(type) != Set.class) {
            throw misfit(path, type);
        }
        Collection<Object> bound = new ArrayList<>();
        for (Object item : items) {
            bound.add(bind(item, argument(type, 0), path + "[" + bound.size() + "]"));
        }
        return raw(type) == Set.class ? new LinkedHashSet<>(bound) : bound;
    }

    private static Type argument(Type type, int index) {
        Type argument = type instanceof ParameterizedType generic
                ? generic.getActualTypeArguments()[index]
                : Object.class;
        return argument instanceof WildcardType wildcard ? wildcard.getUpperBounds()[0] : argument;
    }

    private static IllegalArgumentException misfit(String path, Type type) {
        return new IllegalArgumentException(path + " is no " + raw(type).getSimpleName());
    }

    private static <T> Map.Entry<Class<?>, Function<String, ?>> scalar(
            Class<T> type, Function<String, T> parser) {
        return entry(type, parser);
    }
}
