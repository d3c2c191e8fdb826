package rota;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Calls a method of the application, and waits for the work that it hands back. */
record MethodHandler(Object target, Method called, Method declared) implements Handler {
    /** Throws {@code IllegalArgumentException} for a method that cannot be a handler. */
    static Handler checked(Object target, Method called, Method declared, PayloadMapper mapper) {
        if (Arrays.stream(declared.getParameterTypes())
                .anyMatch(type -> type.getName().equals("kotlin.coroutines.Continuation"))) {
            throw new IllegalArgumentException("a suspend fun cannot be a handler; "
                    + "remove suspend, and call runBlocking { ... } in its body");
        }
        List<Type> payloads = Arrays.stream(declared.getGenericParameterTypes())
                .filter(type -> type != Run.class)
                .toList();
        if (payloads.size() > 1) {
            throw new IllegalArgumentException("it may take only a Run and one payload");
        }
        payloads.forEach(type -> Payloads.check(type, mapper));
        // A false, or a publisher that nobody subscribes to, would count as a success.
        Class<?> result = declared.getReturnType();
        if (result != void.class && !CompletionStage.class.isAssignableFrom(result)
                && !Future.class.isAssignableFrom(result)) {
            throw new IllegalArgumentException("nothing would look at its " + result.getSimpleName()
                    + "; return void or a CompletionStage, and throw to fail");
        }
        called.setAccessible(true);
        return new MethodHandler(target, called, declared);
    }

    /** Those of a class and of all that it inherits from; the lowest annotation of each counts. */
    static List<Method> annotatedMethods(Class<?> type) {
        List<Method> found = new ArrayList<>();
        List<Method> lower = new ArrayList<>();
        for (Class<?> owner : lineage(type)) {
            for (Method method : owner.getDeclaredMethods()) {
                if (!method.isAnnotationPresent(RotaJob.class)) {
                    continue;
                }
                if (!method.isBridge() && lower.stream().noneMatch(own -> overrides(own, method))) {
                    found.add(method);
                }
                if (!method.isBridge() || standsForOwnMethod(method)) {
                    lower.add(method);
                }
            }
        }
        return found;
    }

    @Override
    public void handle(Run run) throws Exception {
        Type[] parameters = declared.getGenericParameterTypes();
        Object[] arguments = new Object[parameters.length];
        for (int index = 0; index < arguments.length; index++) {
            Type type = parameters[index];
            arguments[index] = type == Run.class ? run : run.bindPayload(type);
        }
        try {
            Object work = called.invoke(target, arguments);
            if (declared.getReturnType() != void.class && Boolean.FALSE.equals(await(work))) {
                throw new Failed("the handler's future has ended with false");
            }
        } catch (InvocationTargetException | ExecutionException wrapper) {
            if (wrapper.getCause() instanceof Error error) {
                throw error;
            }
            throw wrapper.getCause() instanceof Exception cause ? cause : wrapper;
        }
    }

    /** Does not cancel it: a cancelled future is done, while the work behind it goes on. */
    private static Object await(Object work) throws ExecutionException {
        if (work == null) {
            throw new Failed("the handler has returned null, and no future");
        }
        Future<?> future = work instanceof CompletionStage<?> stage
                ? CompletableFuture.completedFuture(null).thenCompose(nothing -> stage)
                : (Future<?>) work;
        while (true) {
            try {
                return future.get();
            } catch (InterruptedException cancellation) {
                // The work hears of that from its run.
            }
        }
    }

    private static Set<Class<?>> lineage(Class<?> type) {
        Set<Class<?>> types = new LinkedHashSet<>(List.of(type));
        if (type.getSuperclass() != null) {
            types.addAll(lineage(type.getSuperclass()));
        }
        for (Class<?> promised : type.getInterfaces()) {
            types.addAll(lineage(promised));
        }
        return types;
    }

    private static boolean overrides(Method own, Method inherited) {
        return own.getDeclaringClass() != inherited.getDeclaringClass()
                && own.getName().equals(inherited.getName())
                && Arrays.equals(own.getParameterTypes(), inherited.getParameterTypes())
                && (inherited.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0;
    }

    /** Other bridges only make public what a class inherits. */
    private static boolean standsForOwnMethod(Method bridge) {
        RotaJob job = bridge.getAnnotation(RotaJob.class);
        return Arrays.stream(bridge.getDeclaringClass().getDeclaredMethods())
                .anyMatch(own -> !own.isBridge() && job.equals(own.getAnnotation(RotaJob.class)));
    }
}
