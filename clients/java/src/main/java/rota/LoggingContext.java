package rota;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;

/** Puts the run into the MDC of SLF4J, by reflection because the application may not have that. */
record LoggingContext(Method put, Method remove) implements Listener {
    static List<Listener> ifAvailable() {
        try {
            Class<?> mdc = Class.forName("org.slf4j.MDC");
            return List.of(new LoggingContext(mdc.getMethod("put", String.class, String.class),
                    mdc.getMethod("remove", String.class)));
        } catch (ReflectiveOperationException | LinkageError noSlf4j) {
            return List.of();
        }
    }

    @Override
    public AutoCloseable around(Run run) throws ReflectiveOperationException {
        Map<String, String> values = Map.of("rota.job", run.job(), "rota.run", run.id(),
                "rota.attempt", String.valueOf(run.attempt()));
        for (String key : values.keySet()) {
            put.invoke(null, key, values.get(key));
        }
        return () -> {
            for (String key : values.keySet()) {
                remove.invoke(null, key);
            }
        };
    }
}
