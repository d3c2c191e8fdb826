package rota;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Takes records of one class apart and puts them together, whether or not they are public. */
record RecordType(List<Method> accessors, Constructor<?> constructor, List<String> renamed) {
    /** The annotations with which Jackson, Gson, JSON-B, Moshi and Fastjson rename a field. */
    private static final Set<String> RENAMING = Set.of("JsonProperty", "JsonAlias", "JsonNaming",
            "JsonSetter", "JsonGetter", "JsonUnwrapped", "SerializedName", "JsonbProperty", "Json",
            "JSONField");
    private static final String ADVICE =
            "JSON annotations count only with your own mapper; set it with Worker.mapper(...)";
    private static final ClassValue<RecordType> KNOWN = new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
            List<Method> accessors = Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getAccessor)
                    .toList();
            accessors.forEach(accessor -> accessor.setAccessible(true));
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(
                        accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                List<String> renamed = renamed(accessors, constructor);
                if (!renamed.isEmpty()) {
                    WorkLoop.LOG.log(System.Logger.Level.WARNING, type.getName() + ": " + ADVICE);
                }
                return new RecordType(accessors, constructor, renamed);
            } catch (ReflectiveOperationException error) {
                throw failure(error);
            }
        }
    };

    static RecordType of(Class<?> type) {
        return KNOWN.get(type);
    }

    /** Without the components that are null. */
    Map<String, Object> members(Record record) {
        Map<String, Object> members = new LinkedHashMap<>();
        try {
            for (Method accessor : accessors) {
                members.put(accessor.getName(), accessor.invoke(record));
            }
        } catch (ReflectiveOperationException error) {
            throw failure(error);
        }
        members.values().removeIf(Objects::isNull);
        return members;
    }

    /** Refuses JSON that lacks an annotated component, and may have it under another name. */
    void checkNames(Set<?> given, String path) {
        for (String name : renamed) {
            if (!given.contains(name)
                    && !accessors.stream().map(Method::getName).toList().containsAll(given)) {
                throw new IllegalArgumentException(path + "." + name + " is missing: " + ADVICE);
            }
        }
    }

    Object make(Object[] components) {
        try {
            return constructor.newInstance(components);
        } catch (ReflectiveOperationException error) {
            throw failure(error);
        }
    }

    private static List<String> renamed(List<Method> accessors, Constructor<?> constructor)
            throws NoSuchFieldException {
        Class<?> type = constructor.getDeclaringClass();
        List<String> names = new ArrayList<>();
        for (int index = 0; index < accessors.size(); index++) {
            Method accessor = accessors.get(index);
            Stream<AnnotatedElement> places = Stream.of(type, accessor,
                    type.getDeclaredField(accessor.getName()), constructor.getParameters()[index]);
            if (places.flatMap(place -> Arrays.stream(place.getAnnotations()))
                    .anyMatch(found -> RENAMING.contains(found.annotationType().getSimpleName()))) {
                names.add(accessor.getName());
            }
        }
        return names;
    }

    private static IllegalArgumentException failure(ReflectiveOperationException error) {
        return new IllegalArgumentException(Objects.requireNonNullElse(error.getCause(), error));
    }
}
