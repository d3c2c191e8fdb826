package rota;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs an application's handlers when Rota offers their runs.
 *
 * <pre>{@code new Worker("billing").build(417).register(new Billing()).run();}</pre>
 *
 * <p>Any thread may use it. While it works, its settings and handlers cannot be changed.
 */
public final class Worker implements AutoCloseable {
    private final String app;
    private final Map<String, Handler> handlers = new TreeMap<>();
    private final List<Wire.Job> jobs = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>(LoggingContext.ifAvailable());
    private long build;
    private int slots = 4;
    private Duration grace = Duration.ofSeconds(20);
    private Connection connection;
    private PayloadMapper mapper;
    private volatile WorkLoop loop;

    /**
     * One without handlers.
     *
     * @param app the application, as its jobs and its token name it
     */
    public Worker(String app) {
        this.app = Objects.requireNonNull(app);
    }

    /**
     * Says which release this is; the greatest living build declares the jobs. Timers that this
     * process sets go to this build or a later one.
     *
     * @param build 0 by default
     * @return this worker
     */
    public Worker build(long build) {
        return changed(() -> {
            this.build = build;
            Timers.PROCESS_BUILDS.put(app, build);
        });
    }

    /**
     * Has the application's own JSON mapper read payloads; call it before {@link #register}.
     *
     * @param mapper also becomes the default of all {@link Timers} in this process
     * @return this worker
     */
    public Worker mapper(PayloadMapper mapper) {
        return changed(() -> {
            this.mapper = Objects.requireNonNull(mapper);
            Timers.processMapper = mapper;
        });
    }

    /**
     * Says how many handlers run at once.
     *
     * @param slots from 1 to 1,000; 4 by default
     * @return this worker
     */
    public Worker slots(int slots) {
        if (slots < 1 || slots > 1_000) {
            throw new IllegalArgumentException("slots is " + slots + "; write 1 to 1000");
        }
        return changed(() -> this.slots = slots);
    }

    /**
     * Says how long handlers may go on after a stop. Then they are cancelled, and get 5 s more.
     *
     * @param grace up to a year; 20 s by default
     * @return this worker
     */
    public Worker grace(Duration grace) {
        if (grace.isNegative() || grace.toDays() > 366) {
            throw new IllegalArgumentException("grace is " + grace + "; write 0 to a year");
        }
        return changed(() -> this.grace = grace);
    }

    /**
     * Says where the nodes are.
     *
     * @param connection {@link Connection#fromEnvironment} by default
     * @return this worker
     */
    public Worker connection(Connection connection) {
        return changed(() -> this.connection = connection);
    }

    /**
     * Adds a listener, which is called after those added before it.
     *
     * @param listener an exception that it throws after the handler is logged, and changes nothing
     * @return this worker
     */
    public Worker listen(Listener listener) {
        return changed(() -> listeners.add(Objects.requireNonNull(listener)));
    }

    /**
     * Adds a handler, and declares no job.
     *
     * @param name what jobs write as {@code worker.handler}
     * @param handler what they call; its run ends when it returns, so it must join any future
     * @return this worker
     * @throws IllegalArgumentException if there is one of that name
     */
    public Worker on(String name, Handler handler) {
        return changed(() -> {
            if (handlers.putIfAbsent(name, Objects.requireNonNull(handler)) != null) {
                throw new IllegalArgumentException(
                        "two handlers are called " + name + "; rename one");
            }
        });
    }

    /**
     * Adds each method that has {@link RotaJob}, whether public, private or inherited.
     *
     * @param bean whose methods are called, by several threads at once
     * @return this worker
     * @throws IllegalArgumentException if it has no such method, or a wrong one
     */
    public Worker register(Object bean) {
        List<Method> methods = MethodHandler.annotatedMethods(bean.getClass());
        if (methods.isEmpty()) {
            throw new IllegalArgumentException(
                    bean.getClass().getName() + " has no method with @RotaJob");
        }
        for (Method method : methods) {
            register(bean, method, method, method.getAnnotation(RotaJob.class));
        }
        return this;
    }

    /**
     * Adds one method; this is for frameworks, which put proxies around beans.
     *
     * @param proxy what is called
     * @param called the method as the proxy has it
     * @param declared the method as the application has written it, with its payload's type
     * @param job its annotation
     * @return this worker
     * @throws IllegalArgumentException if the method or the annotation is wrong
     */
    public synchronized Worker register(Object proxy, Method called, Method declared, RotaJob job) {
        try {
            Optional<Wire.Job> declaration = Declaration.of(job);
            Handler handler = MethodHandler.checked(proxy, called, declared, mapper);
            on(job.value(), handler);
            for (String former : job.formerly()) {
                if (handlers.get(former) != handler) {
                    on(former, handler);
                }
            }
            declaration.ifPresent(jobs::add);
            return this;
        } catch (IllegalArgumentException error) {
            throw new IllegalArgumentException(declared.getDeclaringClass().getName() + "."
                    + declared.getName() + ": " + error.getMessage());
        }
    }

    /**
     * Works until the JVM is told to end, this thread is interrupted, or {@link #close} is called.
     * It waits for nodes that are away.
     *
     * @throws Refused if a node refuses the token, or the first declaration of jobs
     */
    public void run() {
        Thread hook = new Thread(this::close, "rota-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            WorkLoop begun = begin();
            begun.over.get();
            throwRefusal(begun);
        } catch (InterruptedException | ExecutionException interrupt) {
            close();
            Thread.currentThread().interrupt();
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException isEnding) {
                // The hook itself has stopped the worker.
            }
        }
    }

    /**
     * Works in the background until {@link #close}, and keeps the JVM alive meanwhile.
     *
     * @return this worker, once its jobs are declared; after 5 s if the nodes are away
     * @throws Refused if a node refuses the token or the jobs by then; a later refusal is logged
     */
    public Worker start() {
        if (FakeCluster.active != null) {
            return this;
        }
        WorkLoop begun = begin();
        begun.ready.copy().completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
        throwRefusal(begun);
        return this;
    }

    /** {@return whether it was started, and has neither stopped nor been refused since} */
    public boolean isRunning() {
        return loop != null && !loop.over.isDone();
    }

    /**
     * {@return whether it can take runs} That is, it is not stopping, a node has accepted a poll in
     * the last minute (or a report, while no slot is free), and none has refused the token since.
     */
    public boolean isHealthy() {
        return isRunning() && loop.isHealthy();
    }

    /** {@return whether it is unhealthy because a node has refused its token} */
    public boolean isTokenRefused() {
        return loop != null && loop.isTokenRefused();
    }

    /** {@return whether any handler was added} */
    public synchronized boolean hasHandlers() {
        return !handlers.isEmpty();
    }

    /**
     * Takes no more runs, and returns when its handlers have ended or had their {@link #grace}. In
     * a handler's own thread it returns at once.
     */
    @Override
    public void close() {
        WorkLoop current = loop;
        if (current != null) {
            current.leave();
            if (!current.isOwnThread()) {
                current.over.join();
            }
        }
    }

    /**
     * Calls one handler and the listeners in this thread, without a node.
     *
     * @param handler its name
     * @param payload goes through JSON as it would; may be null
     * @return the run, with its {@link Run#output} and {@link Run#results}
     * @throws Exception what the handler throws
     */
    public Run test(String handler, Object payload) throws Exception {
        WorkLoop.Settings settings = settings(null);
        if (!settings.handlers().containsKey(handler)) {
            throw new IllegalArgumentException("there is no handler " + handler + "; write one of "
                    + settings.handlers().keySet());
        }
        String now = Instant.now().toString();
        String text = Payloads.write(payload, settings.mapper());
        Wire.Offer offer = new Wire.Offer("test", 1, handler, handler, now, 1, "1/1", "test",
                JsonReader.read(text), null, null, null, payload == null ? null : text, now, "UTC",
                1, new Wire.Guard(UUID.randomUUID().toString(), now));
        Run run = new Run(offer, settings.mapper(), () -> {});
        End end = End.of(settings.handlers().get(handler), settings.listeners(), run);
        end.tell(settings.listeners(), run);
        if (end.error() instanceof Error error) {
            throw error;
        } else if (end.error() != null) {
            throw end.error() instanceof Exception error ? error : new Exception(end.error());
        }
        return run;
    }

    synchronized WorkLoop.Settings settings(Connection reached) {
        return new WorkLoop.Settings(app, build, slots, grace.toMillis(), reached,
                new TreeMap<>(handlers), List.copyOf(jobs), List.copyOf(listeners), mapper,
                new CancellationThreads());
    }

    private synchronized WorkLoop begin() {
        demandRest();
        loop = new WorkLoop(
                settings(Objects.requireNonNullElseGet(connection, Connection::fromEnvironment)));
        loop.start();
        return loop;
    }

    private synchronized Worker changed(Runnable change) {
        demandRest();
        change.run();
        return this;
    }

    private void demandRest() {
        if (isRunning()) {
            throw new IllegalStateException("the worker is running; close it first");
        }
    }

    private static void throwRefusal(WorkLoop loop) {
        if (loop.crash() != null) {
            throw new IllegalStateException("a thread of the worker has failed", loop.crash());
        } else if (loop.refusal() != null) {
            throw new Refused(loop.refusal().status(), loop.refusal().getMessage());
        }
    }
}
