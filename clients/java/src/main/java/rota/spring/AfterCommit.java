package rota.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import rota.Timers;

/**
 * Changes timers only once the calling thread's transaction has committed.
 *
 * <p>If the process dies just after the commit, the change is lost. If the change fails, that is
 * logged as an error and fails the returned stage; it is not thrown, since the caller would take
 * it for a rollback. A rollback cancels the stage. Never wait for it inside the transaction.
 * Without a transaction, each method acts at once and throws as {@link Timers} does.
 * An interrupt does not prevent a change. A rollback to an earlier savepoint cancels it.
 */
public final class AfterCommit {
    private static final boolean REPORTS_SAVEPOINTS =
            Arrays.stream(TransactionSynchronization.class.getMethods())
                    .anyMatch(method -> method.getName().equals("savepointRollback"));

    private final Timers timers;

    /**
     * Wraps the timers of one job.
     *
     * @param timers with their connection and options
     * @throws IllegalStateException before Spring 6.2, which does not report savepoints
     */
    public AfterCommit(Timers timers) {
        this(timers, true);
    }

    private AfterCommit(Timers timers, boolean mayUseSavepoints) {
        if (mayUseSavepoints && !REPORTS_SAVEPOINTS) {
            throw new IllegalStateException("AfterCommit for job " + timers.job()
                    + " needs Spring 6.2 to notice a rollback to a savepoint; if you use neither"
                    + " savepoints nor Propagation.NESTED, call AfterCommit.withoutSavepoints");
        }
        this.timers = timers.uninterruptibly();
    }

    /**
     * {@return a wrapper for any version of Spring, whose caller uses no savepoints}
     *
     * @param timers with their connection and options
     */
    public static AfterCommit withoutSavepoints(Timers timers) {
        return new AfterCommit(timers, false);
    }

    /**
     * {@return the later result of {@link Timers#set(String, Duration, Object)}}
     *
     * @param key that of the timer
     * @param delay counts from the commit
     * @param payload is turned into JSON now
     */
    public CompletionStage<Boolean> set(String key, Duration delay, Object payload) {
        return defer("setting", key, timers.prepare(key, delay, payload));
    }

    /**
     * {@return the later result of {@link Timers#set(String, Instant, Object)}}
     *
     * @param key that of the timer
     * @param time when the job starts
     * @param payload is turned into JSON now
     */
    public CompletionStage<Boolean> set(String key, Instant time, Object payload) {
        return defer("setting", key, timers.prepare(key, time, payload));
    }

    /**
     * {@return the later result of {@link Timers#cancel}}
     *
     * @param key that of the timer
     */
    public CompletionStage<Boolean> cancel(String key) {
        return defer("cancelling", key, () -> timers.cancel(key));
    }

    private CompletionStage<Boolean> defer(String verb, String key, BooleanSupplier call) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return CompletableFuture.completedFuture(call.getAsBoolean());
        }
        String what = verb + " timer " + key + " of job " + timers.job();
        Change change = new Change(what, call, new CompletableFuture<>(), new ArrayList<>());
        TransactionSynchronizationManager.registerSynchronization(change);
        return change.result;
    }

    private record Change(
            String what, BooleanSupplier call, CompletableFuture<Boolean> result,
            List<Object> laterSavepoints) implements TransactionSynchronization {
        // Only Spring 6.2 and later declare these two.
        public void savepoint(Object savepoint) {
            laterSavepoints.add(savepoint);
        }

        public void savepointRollback(Object savepoint) {
            if (!laterSavepoints.contains(savepoint)) {
                result.cancel(false);
            }
        }

        /** Spring would skip {@code afterCommit} if that of an earlier synchronization threw. */
        @Override
        public void afterCompletion(int status) {
            if (result.isCancelled()) {
                return;
            }
            try {
                switch (status) {
                    case STATUS_COMMITTED -> result.complete(call.getAsBoolean());
                    case STATUS_ROLLED_BACK -> result.cancel(false);
                    default -> throw new IllegalStateException(
                            "it is unknown whether the transaction has committed");
                }
            } catch (RuntimeException error) {
                System.getLogger("rota").log(System.Logger.Level.ERROR,
                        what + " has failed after its transaction; repeat it", error);
                result.completeExceptionally(error);
            }
        }

        // Spring 4 has no defaults for these.
        @Override public void suspend() {}
        @Override public void resume() {}
        @Override public void flush() {}
        @Override public void beforeCommit(boolean isReadOnly) {}
        @Override public void beforeCompletion() {}
        @Override public void afterCommit() {}
    }
}
