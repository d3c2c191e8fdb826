package rota;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.Map;

/**
 * Converts payloads with the application's mapper, or with {@link Binding} if that is null. Each
 * method throws {@code IllegalArgumentException} for what does not fit.
 */
final class Payloads {
    private Payloads() {}

    static void check(Type type, PayloadMapper mapper) {
        if (hasVariable(type)) {
            throw new IllegalArgumentException(type.getTypeName() + " is not known at run time; "
                    + "put @RotaJob on a method that names the payload's class");
        } else if (mapper == null) {
            Binding.check(type);
        }
    }

    static Object read(Object given, Type type, PayloadMapper mapper) {
        Class<?> raw = type instanceof GenericArrayType ? Object[].class : Binding.raw(type);
        Object value = given == null && (raw == Map.class || raw.isRecord()) ? Map.of() : given;
        if (mapper == null || value == null && !raw.isArray()) {
            return Binding.bind(value, type, "payload");
        }
        try {
            return mapper.read(JsonWriter.write(value), type);
        } catch (Exception error) {
            throw new IllegalArgumentException(
                    "the payload is no " + type.getTypeName() + ": " + error.getMessage(), error);
        }
    }

    static String write(Object payload, PayloadMapper mapper) {
        if (mapper == null || payload == null) {
            return JsonWriter.write(payload);
        }
        try {
            String json = mapper.write(payload);
            // It becomes part of a request, so it must be one value.
            JsonReader.readExactly(json);
            return json;
        } catch (Exception error) {
            throw new IllegalArgumentException("the mapper cannot write a "
                    + payload.getClass().getName() + ": " + error.getMessage(), error);
        }
    }

    private static boolean hasVariable(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Arrays.stream(generic.getActualTypeArguments()).anyMatch(Payloads::hasVariable);
        }
        return type instanceof GenericArrayType array
                ? hasVariable(array.getGenericComponentType())
                : type instanceof TypeVariable;
    }
}
