package rota;

import java.lang.reflect.Type;

/** The application's own JSON mapper, such as Jackson or Gson; several threads use it at once. */
public interface PayloadMapper {
    /**
     * {@return the payload for a handler}
     *
     * @param json its text
     * @param type what the handler asks for, with its type arguments
     * @throws Exception to fail the run without a retry
     */
    Object read(String json, Type type) throws Exception;

    /**
     * {@return the JSON of a timer's payload}
     *
     * @param payload never null
     * @throws Exception to refuse the timer
     */
    String write(Object payload) throws Exception;
}
