package rota;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Takes records of one class apart and puts them together, whether or not they are public. */
record RecordType(List<Method> accessors, Constructor<?> constructor) {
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
                return new RecordType(accessors, constructor);
            } catch (NoSuchMethodException error) {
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

    Object make(Object[] components) {
        try {
            return constructor.newInstance(components);
        } catch (ReflectiveOperationException error) {
            throw failure(error);
        }
    }

    private static IllegalArgumentException failure(ReflectiveOperationException error) {
        return new IllegalArgumentException(Objects.requireNonNullElse(error.getCause(), error));
    }
}
