package rota;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Type;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;

/** One attempt at one scheduled time of a job; any thread may use it. */
public final class Run {
    /**
     * Which part of how many a run is.
     *
     * @param index from 1
     * @param count 1 for a job without shards
     */
    public record Shard(int index, int count) {}

    /** An action that waits for a cancellation. */
    public interface Registration extends AutoCloseable {
        /** Takes it back. */
        @Override
        void close();
    }

    static final ThreadLocal<Run> CURRENT = new ThreadLocal<>();

    final Wire.Offer offer;
    final Output output = new Output();
    final Cancellation cancellation = new Cancellation();
    /** Null for the built-in binding. */
    private final PayloadMapper mapper;
    /** Returns when the run has a lease or is cancelled. */
    private final Runnable awaitLease;
    private final Map<String, String> results = new ConcurrentHashMap<>();
    private volatile boolean hasRecorded;

    Run(Wire.Offer offer, PayloadMapper mapper, Runnable awaitLease) {
        this.offer = offer;
        this.mapper = mapper;
        this.awaitLease = awaitLease;
    }

    /** {@return the run whose handler this thread is in} */
    public static Optional<Run> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** {@return its id, as {@code rota run show} takes it} */
    public String id() {
        return offer.run();
    }

    /** {@return the job's name} */
    public String job() {
        return offer.job();
    }

    /** {@return when it was due} */
    public Instant instant() {
        return Instant.parse(offer.instant());
    }

    /** {@return when it was due in the job's zone, without jitter; nodes send it from 0.4.0} */
    public Optional<OffsetDateTime> localTime() {
        return Optional.ofNullable(offer.local_time()).map(OffsetDateTime::parse);
    }

    /** {@return the name of that zone} */
    public Optional<String> timeZone() {
        return Optional.ofNullable(offer.time_zone());
    }

    /** {@return the payload as text, a timer's as it was sent; nodes send it from 0.4.0} */
    public Optional<String> payloadText() {
        return Optional.ofNullable(offer.payload_text());
    }

    /** {@return the number of the attempt, from 1} */
    public int attempt() {
        return offer.attempt();
    }

    /** {@return whether no retry follows a failure; false from nodes before 0.5.0} */
    public boolean isLastAttempt() {
        return offer.retries_left() != null && offer.retries_left() == 0;
    }

    /**
     * Records this work in the table {@code rota_guard}; call it first in the transaction that does
     * the work.
     *
     * @param transaction its connection; in Spring, {@code SpringTransaction.connection(dataSource)}
     * @throws AlreadyDone if an earlier attempt has committed; let it pass, and the run succeeds
     * @throws IllegalStateException with auto-commit, which would commit the record alone; or if
     *     the database refuses the record
     */
    public void once(java.sql.Connection transaction) {
        if (offer.guard() == null) {
            throw new IllegalStateException("run.once needs nodes of 0.5.0 or later; update the"
                    + " node that has started this run");
        }
        boolean isNew = Rows.insertGuard(transaction, Map.of("job", offer.guard().job(),
                "instant", offer.guard().instant(), "fence", fence(), "run", id()));
        if (!isNew && hasRecorded) {
            throw new IllegalStateException("run.once was called twice in one attempt; do all of"
                    + " the work in one transaction");
        } else if (!isNew) {
            throw new AlreadyDone();
        }
        hasRecorded = true;
    }

    /** {@return which part of how many it is} */
    public Shard shard() {
        String[] numbers = offer.shard().split("/");
        return new Shard(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }

    /** {@return the fencing token; store it with each effect, and refuse lower ones} */
    public long fence() {
        return offer.fence();
    }

    /** {@return an idempotency key, the same for all attempts at this time and shard} */
    public String key() {
        return offer.key();
    }

    /** {@return the key of the timer that has started it} */
    public Optional<String> timer() {
        return Optional.ofNullable(offer.timer());
    }

    /** {@return its W3C trace context; none in a test, and from a node before 0.3.0} */
    public Optional<String> traceparent() {
        return Optional.ofNullable(offer.traceparent());
    }

    /**
     * {@return the payload as a map, empty if there is none} Whole numbers in it are {@code Long},
     * or {@code BigInteger} beyond that, and others {@code Double}.
     *
     * @throws Failed without a retry, if it is no JSON object
     */
    @SuppressWarnings("unchecked") // The keys of JSON are strings.
    public Map<String, Object> payload() {
        return (Map<String, Object>) bindPayload(Map.class, null);
    }

    /**
     * {@return the payload as a record or another type} Unknown fields are ignored. A missing field
     * is null or an empty {@code Optional}, and must not be a primitive. With a {@link
     * Worker#mapper}, the types and rules are those of the mapper.
     *
     * @param <T> made of records, {@code Map}, {@code List}, {@code Set}, {@code Optional}, enums,
     *     strings, numbers, booleans, {@code UUID}, and the dates and times of {@code java.time}
     * @param type its class
     * @throws Failed without a retry, if the payload does not fit. A timer that a newer build has
     *     set then waits for that build, so read the payload before doing any work
     */
    @SuppressWarnings("unchecked") // Class.cast would refuse the box of a primitive.
    public <T> T payload(Class<T> type) {
        Payloads.check(type, mapper);
        return (T) bindPayload(type);
    }

    /**
     * Adds to the log; it never waits, and drops lines while 4 MiB are unsent.
     *
     * @param text a line that begins with {@code ::} gets a blank before it, and sets no result
     */
    public void log(String text) {
        output.offer(("\n" + text).replace("\n::", "\n ::").substring(1));
    }

    /**
     * Adds a stack trace to the log; that does not fail the run.
     *
     * @param error with its causes
     */
    public void log(Throwable error) {
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        log(trace.toString().stripTrailing());
    }

    /**
     * Tells how far it is.
     *
     * @param percent from 0 to 100
     * @param text what it is at
     */
    public void progress(int percent, String text) {
        output.offer("::progress " + Math.min(100, Math.max(0, percent)) + " " + oneLine(text));
    }

    /**
     * Sets a result for people and for later jobs; a run has at most 64, of 1 KiB each.
     *
     * @param name as later jobs write it in {@code {{after.JOB.NAME}}}
     * @param value a record, a map or a collection is written as JSON
     * @throws IllegalArgumentException for a name that a node would drop
     */
    public void set(String name, Object value) {
        if (!name.matches("[a-z0-9_.-]{1,64}")) {
            throw new IllegalArgumentException("no result can be called \"" + name
                    + "\"; write at most 64 small letters, digits, _, . and -");
        }
        boolean isJson =
                value instanceof Record || value instanceof Map || value instanceof Collection;
        String text = oneLine(isJson ? JsonWriter.write(value) : value);
        results.put(name, text);
        output.add("::set " + name + "=" + text);
    }

    /** {@return what {@link #set} was given} */
    public Map<String, String> results() {
        return Map.copyOf(results);
    }

    /** {@return what was logged and not sent yet; after {@link Worker#test} that is everything} */
    public String output() {
        return output.unsent(Integer.MAX_VALUE).text();
    }

    /** {@return whether a kill, a timeout, a lost lease or the worker's stop wants it to end} */
    public boolean isCancelled() {
        awaitLease.run();
        return cancellation.isOrdered();
    }

    /**
     * Call this before each effect, and in loops that no interrupt reaches. After a pause of the
     * JVM it waits up to 3 s for a node to confirm the run.
     *
     * @throws CancellationException if the run {@link #isCancelled}; it takes the interrupt's
     *     place, so that the handler can clean up
     */
    public void check() {
        if (isCancelled()) {
            cancellation.leave();
            throw new CancellationException("run " + id() + " is cancelled");
        }
    }

    /**
     * Passes a cancellation on to work that no interrupt reaches, such as a JDBC statement.
     *
     * @param action called once, in another thread; here and now if the run is cancelled already
     * @return what takes the action back when that work is done
     */
    public Registration onCancel(AutoCloseable action) {
        return cancellation.add(() -> {
            try {
                action.close();
            } catch (Exception error) {
                log(error);
            }
        });
    }

    Object bindPayload(Type type) {
        return bindPayload(type, mapper);
    }

    private Object bindPayload(Type type, PayloadMapper chosen) {
        try {
            return Payloads.read(exactPayload(), type, chosen);
        } catch (IllegalArgumentException error) {
            throw Failed.unreadablePayload(error.getMessage(), error.getCause());
        }
    }

    private Object exactPayload() {
        try {
            return payloadText().map(JsonReader::readExactly).orElse(offer.payload());
        } catch (IllegalArgumentException noJson) {
            // A webhook's body may be any text.
            return offer.payload();
        }
    }

    private static String oneLine(Object value) {
        return String.valueOf(value).replaceAll("\\R", " ");
    }
}
