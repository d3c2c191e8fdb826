package rota;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The timers of one job; any thread may use it.
 *
 * <p>A call goes to each node in turn until one answers, and repeating it does no harm. It throws
 * {@link Refused} for a wrong request, and {@code UncheckedIOException} if no node answers.
 */
public final class Timers {
    /** The build of each app for which this process has made a worker. */
    static final Map<String, Long> PROCESS_BUILDS = new ConcurrentHashMap<>();
    /** The mapper that a worker was last given, so that payloads are written as they are read. */
    static volatile PayloadMapper processMapper;

    private static final String IN_DOUBT = "the timer may or may not be changed; call again.";
    /** Over 31 years, and less than every Unix time since 2001. */
    private static final long DATE_LIKE_SECONDS = 1_000_000_000;

    private final String job;
    private final Supplier<Connection> connection;
    private final String ifExists;
    private final String traceparent;
    private final PayloadMapper mapper;
    private final Map<String, Long> builds;
    private final boolean isInterruptible;

    /**
     * Reaches the nodes by {@link Connection#fromEnvironment}, once it is used.
     *
     * @param job the name that {@code rota job list} shows
     */
    public Timers(String job) {
        this(job, Connection::fromEnvironment, "keep", null, null, Map.of(), true);
    }

    /**
     * Reaches the nodes by a connection of the application's own.
     *
     * @param job the name that {@code rota job list} shows
     * @param connection a worker's token reaches the jobs of its app
     */
    public Timers(String job, Connection connection) {
        this(job, () -> connection, "keep", null, null, Map.of(), true);
    }

    private Timers(
            String job, Supplier<Connection> connection, String ifExists, String traceparent,
            PayloadMapper mapper, Map<String, Long> builds, boolean isInterruptible) {
        this.job = job;
        this.connection = connection;
        this.ifExists = ifExists;
        this.traceparent = traceparent;
        this.mapper = mapper;
        this.builds = builds;
        this.isInterruptible = isInterruptible;
    }

    /** {@return a copy whose timers take the place of those with the same key} */
    public Timers replacing() {
        return new Timers(job, connection, "replace", traceparent, mapper, builds, isInterruptible);
    }

    /**
     * {@return a copy whose timers' spans link to another span} In a handler's thread they link to
     * its run without this.
     *
     * @param traceparent the W3C trace context of that span
     */
    public Timers linkedTo(String traceparent) {
        return new Timers(job, connection, ifExists, traceparent, mapper, builds, isInterruptible);
    }

    /**
     * {@return a copy whose payloads the application's own JSON mapper writes}
     *
     * @param mapper by default the last one that {@link Worker#mapper} was given in this process
     */
    public Timers mapper(PayloadMapper mapper) {
        return new Timers(job, connection, ifExists, traceparent, mapper, builds, isInterruptible);
    }

    /**
     * {@return a copy whose timers go to this build or a later one} Only a process without a {@link
     * Worker} needs it.
     *
     * @param app the application that runs the job
     * @param build as for {@link Worker#build}
     */
    public Timers build(String app, long build) {
        return new Timers(job, connection, ifExists, traceparent, mapper, Map.of(app, build),
                isInterruptible);
    }

    /** {@return a copy whose calls go on after an interrupt, which stays set} */
    public Timers uninterruptibly() {
        return new Timers(job, connection, ifExists, traceparent, mapper, builds, false);
    }

    /** {@return the job's name} */
    public String job() {
        return job;
    }

    /**
     * Has the job start after a delay.
     *
     * @param key the application's name for the timer, of at most 200 bytes
     * @param delay by the store's clock
     * @param payload what the handler gets, of a type that {@link Run#payload(Class)} names; or null
     * @return false if the key was there already, or was cancelled, and stays as it is
     * @throws IllegalArgumentException if the delay looks like a Unix time
     */
    public boolean set(String key, Duration delay, Object payload) {
        return prepare(key, delay, payload).getAsBoolean();
    }

    /**
     * {@return a call of {@code set} to make later, such as after a commit}
     *
     * @param key that of the timer
     * @param delay counts from that call
     * @param payload is turned into JSON now
     */
    public BooleanSupplier prepare(String key, Duration delay, Object payload) {
        if (delay.getSeconds() >= DATE_LIKE_SECONDS) {
            throw new IllegalArgumentException("a delay of " + delay.getSeconds()
                    + " seconds looks like a date; give an Instant");
        }
        String in = Math.max(0, delay.toMillis()) + "ms";
        return prepare(key, null, in, payload);
    }

    /**
     * Has the job start at a time.
     *
     * @param key the application's name for the timer, of at most 200 bytes
     * @param time one that is past is due now
     * @param payload what the handler gets; or null
     * @return false if the key was there already, or was cancelled, and stays as it is
     */
    public boolean set(String key, Instant time, Object payload) {
        return prepare(key, time, payload).getAsBoolean();
    }

    /**
     * {@return a call of {@code set} to make later, such as after a commit}
     *
     * @param key that of the timer
     * @param time when the job starts
     * @param payload is turned into JSON now
     */
    public BooleanSupplier prepare(String key, Instant time, Object payload) {
        String at = time.truncatedTo(ChronoUnit.MILLIS).toString();
        return prepare(key, at, null, payload);
    }

    /**
     * Keeps a timer from starting, also one that is set only later.
     *
     * @param key that of the timer
     * @return true if it will never start, and false if it has started already
     */
    public boolean cancel(String key) {
        return send(new Wire.TimerChange(key, "cancel", null, null, null, null))
                .equals("cancelled");
    }

    private BooleanSupplier prepare(String key, String at, String in, Object payload) {
        PayloadMapper chosen = mapper == null ? processMapper : mapper;
        Verbatim text = payload == null ? null : Verbatim.of(Payloads.write(payload, chosen));
        return () -> !send(new Wire.TimerChange(key, null, at, in, text, ifExists)).equals("kept");
    }

    private Map<String, String> headers() {
        Map<String, String> headers = new TreeMap<>();
        Map<String, Long> all = new TreeMap<>(PROCESS_BUILDS);
        all.putAll(builds);
        all.values().removeIf(build -> build <= 0);
        all.forEach((app, build) ->
                headers.merge("Rota-Build", app + "=" + build, (list, next) -> list + "," + next));
        Optional.ofNullable(traceparent)
                .or(() -> Run.current().flatMap(Run::traceparent))
                .ifPresent(link -> headers.put("traceparent", link));
        return headers;
    }

    private String send(Wire.TimerChange change) {
        String path = "jobs/" + Connection.escaped(job) + "/timers:batch";
        Wire.TimerResults results = connection.get().change(path, Map.of("items", List.of(change)),
                headers(), Wire.TimerResults.class, IN_DOUBT, isInterruptible);
        String result = results.items().get(0).result();
        if (result.equals("over-quota")) {
            throw new Refused(403, "the tenant has reached its quota of timers");
        }
        return result;
    }
}
