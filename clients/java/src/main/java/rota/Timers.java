package rota;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The timers of one job; any thread may use it.
 *
 * <p>A call goes to each node in turn until one answers, and repeating it does no harm. It throws
 * {@link Refused} for a wrong request, and {@code UncheckedIOException} if no node answers.
 */
public final class Timers {
    private static final String IN_DOUBT = "the timer may or may not be changed; call again. ";
    /** Over 31 years, and less than every Unix time since 2001. */
    private static final long DATE_LIKE_SECONDS = 1_000_000_000;

    private final String job;
    private final Supplier<Connection> connection;
    private final String ifExists;
    private final String traceparent;

    /**
     * Reaches the nodes by {@link Connection#fromEnvironment}, once it is used.
     *
     * @param job the name that {@code rota job list} shows
     */
    public Timers(String job) {
        this(job, Connection::fromEnvironment, "keep", null);
    }

    /**
     * Reaches the nodes by a connection of the application's own.
     *
     * @param job the name that {@code rota job list} shows
     * @param connection a worker's token reaches the jobs of its app
     */
    public Timers(String job, Connection connection) {
        this(job, () -> connection, "keep", null);
    }

    private Timers(
            String job, Supplier<Connection> connection, String ifExists, String traceparent) {
        this.job = job;
        this.connection = connection;
        this.ifExists = ifExists;
        this.traceparent = traceparent;
    }

    /** {@return a copy whose timers take the place of those with the same key} */
    public Timers replacing() {
        return new Timers(job, connection, "replace", traceparent);
    }

    /**
     * {@return a copy whose timers' spans link to another span} In a handler's thread they link to
     * its run without this.
     *
     * @param traceparent the W3C trace context of that span
     */
    public Timers linkedTo(String traceparent) {
        return new Timers(job, connection, ifExists, traceparent);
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
        if (delay.getSeconds() >= DATE_LIKE_SECONDS) {
            throw new IllegalArgumentException("a delay of " + delay.getSeconds()
                    + " seconds looks like a date; give an Instant");
        }
        String in = Math.max(0, delay.toMillis()) + "ms";
        return set(key, null, in, payload);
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
        String at = time.truncatedTo(ChronoUnit.MILLIS).toString();
        return set(key, at, null, payload);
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

    private boolean set(String key, String at, String in, Object payload) {
        Verbatim text = payload == null ? null : Verbatim.of(payload);
        return !send(new Wire.TimerChange(key, null, at, in, text, ifExists)).equals("kept");
    }

    private String send(Wire.TimerChange change) {
        String requestKey = UUID.randomUUID().toString();
        IOException trouble = null;
        for (int node = 0; node < connection.get().nodeCount(); node++) {
            try {
                return sendTo(node, change, requestKey);
            } catch (Refused refusal) {
                if (refusal.status() < 500) {
                    throw refusal;
                }
                trouble = new IOException(refusal.getMessage(), refusal);
            } catch (IOException error) {
                trouble = error;
            } catch (InterruptedException interrupt) {
                Thread.currentThread().interrupt();
                trouble = new InterruptedIOException("The thread was interrupted");
                break;
            }
        }
        throw new UncheckedIOException(IN_DOUBT + trouble.getMessage(), trouble);
    }

    private String sendTo(int node, Wire.TimerChange change, String requestKey)
            throws IOException, InterruptedException {
        String path = "jobs/" + Connection.escaped(job) + "/timers:batch";
        HttpRequest.Builder request = connection.get()
                .post(node, path, Map.of("items", List.of(change)))
                .header("Idempotency-Key", requestKey);
        Optional.ofNullable(traceparent)
                .or(() -> Run.current().flatMap(Run::traceparent))
                .ifPresent(link -> request.header("traceparent", link));
        Wire.TimerResults results = connection.get().send(request, 10_000, Wire.TimerResults.class);
        String result = results.items().get(0).result();
        if (result.equals("over-quota")) {
            throw new Refused(403, "the tenant has reached its quota of timers");
        }
        return result;
    }
}
