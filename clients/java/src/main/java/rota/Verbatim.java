package rota;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** JSON that is written as it is, such as a number whose type is not known yet. */
record Verbatim(String text) {
    /** The value with each such number as a {@code BigInteger} if whole, else a {@code Double}. */
    static Object resolve(Object value) {
        if (value instanceof Verbatim number) {
            return number.text.matches("-?\\d+")
                    ? new BigInteger(number.text)
                    : Double.valueOf(number.text);
        } else if (value instanceof List<?> items) {
            return new ArrayList<>(items.stream().map(Verbatim::resolve).toList());
        } else if (value instanceof Map<?, ?> members) {
            Map<Object, Object> copy = new LinkedHashMap<>();
            members.forEach((name, member) -> copy.put(name, resolve(member)));
            return copy;
        }
        return value;
    }

    /** A payload with half characters escaped, which UTF-8 would turn into question marks. */
    static Verbatim of(String json) {
        StringBuilder text = new StringBuilder();
        json.codePoints().forEach(point -> text.append(
                Character.getType(point) == Character.SURROGATE
                        ? "\\u" + Integer.toHexString(point)
                        : Character.toString(point)));
        return new Verbatim(text.toString());
    }

    @Override
    public String toString() {
        return text;
    }
}
