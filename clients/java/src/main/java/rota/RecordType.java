package rota;

import java.lang.annotation.Annotation;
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
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Takes records of one class apart and puts them together, whether or not they are public. */
record RecordType(List<Method> accessors, Constructor<?> constructor, List<Renaming> renamed) {
    /** A component, and the names under which the application's mapper would look for it. */
    record Renaming(String component, Predicate<String> isOtherName) {}

    /** The annotations with which Jackson, Gson, JSON-B, Moshi and Fastjson rename a field. */
    private static final Set<String> RENAMING = Set.of("JsonProperty", "JsonAlias", "JsonNaming",
            "JsonSetter", "JsonGetter", "JsonUnwrapped", "SerializedName", "JsonbProperty", "Json",
            "JSONField");
    private static final Set<String> NAME_ELEMENTS =
            Set.of("value", "name", "alternate", "alternateNames");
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
                List<Renaming> renamed = renamed(accessors, constructor);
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

    /** Refuses JSON that lacks an annotated component, and has it under its other name. */
    void checkNames(Set<?> given, String path) {
        for (Renaming renaming : renamed) {
            String name = renaming.component();
            if (!given.contains(name) && given.stream().map(String::valueOf)
                    .filter(key -> accessors.stream().map(Method::getName).noneMatch(key::equals))
                    .anyMatch(renaming.isOtherName())) {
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

    private static List<Renaming> renamed(List<Method> accessors, Constructor<?> constructor)
            throws ReflectiveOperationException {
        Class<?> type = constructor.getDeclaringClass();
        List<Renaming> renamed = new ArrayList<>();
        for (int index = 0; index < accessors.size(); index++) {
            Method accessor = accessors.get(index);
            Stream<AnnotatedElement> places = Stream.of(type, accessor,
                    type.getDeclaredField(accessor.getName()), constructor.getParameters()[index]);
            for (Annotation found : places.flatMap(at -> Stream.of(at.getAnnotations())).toList()) {
                if (RENAMING.contains(found.annotationType().getSimpleName())) {
                    String name = accessor.getName();
                    otherNames(name, found).forEach(test -> renamed.add(new Renaming(name, test)));
                }
            }
        }
        return renamed;
    }

    private static List<Predicate<String>> otherNames(String own, Annotation annotation)
            throws ReflectiveOperationException {
        String kind = annotation.annotationType().getSimpleName();
        if (kind.equals("JsonNaming")) {
            return List.of(key -> key.replaceAll("[-_.]", "").equalsIgnoreCase(own));
        } else if (kind.equals("JsonUnwrapped")) {
            return List.of(key -> true);
        }
        List<Predicate<String>> tests = new ArrayList<>();
        for (Method element : annotation.annotationType().getDeclaredMethods()) {
            if (NAME_ELEMENTS.contains(element.getName()) && element.trySetAccessible()) {
                Object value = element.invoke(annotation);
                Stream.of(value instanceof Object[] several ? several : new Object[] {value})
                        .filter(name -> !name.equals("") && !name.equals(own))
                        .forEach(name -> tests.add(name::equals));
            }
        }
        return tests;
    }

    private static IllegalArgumentException failure(ReflectiveOperationException error) {
        return new IllegalArgumentException(Objects.requireNonNullElse(error.getCause(), error));
    }
}
