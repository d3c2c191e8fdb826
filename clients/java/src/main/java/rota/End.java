package rota;

import java.lang.reflect.UndeclaredThrowableException;
import java.util.Deque;
import java.util.LinkedList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** How a handler has ended; {@code error} is null if it has thrown nothing. */
record End(Wire.State state, String why, Throwable error) {
    static final int WHY_BYTES = 1_000;

    End {
        why = Output.cut(Objects.toString(why, ""), WHY_BYTES);
    }

    /** Calls the handler in this thread, and logs what has made it fail. */
    static End of(Handler handler, List<Listener> listeners, Run run) {
        Deque<AutoCloseable> scopes = new LinkedList<>();
        Run.CURRENT.set(run);
        try {
            for (Listener listener : listeners) {
                scopes.push(listener.around(run));
            }
            run.check();
            handler.handle(run);
            // Also after a cancellation: it may have done all its work, which must not be repeated.
            return new End(Wire.State.succeeded, "", null);
        } catch (Throwable error) {
            End end = by(unwrapped(error), run);
            if (end.state == Wire.State.failed && !end.isPostponed()) {
                WorkLoop.LOG.log(System.Logger.Level.ERROR,
                        "run " + run.id() + " of job " + run.job() + " has failed", end.error);
            }
            return end;
        } finally {
            run.cancellation.leave();
            scopes.stream().filter(Objects::nonNull).forEach(End::close);
            Run.CURRENT.remove();
        }
    }

    /** The end of a run that a stopping worker hands back. */
    static End byStop(Throwable error) {
        return new End(Wire.State.cancelled, "stop", error);
    }

    Long retryMillis() {
        if (isPostponed()) {
            return ((Later) error).delayMillis;
        }
        return state == Wire.State.failed && error instanceof Failed failed
                ? failed.retryMillis()
                : null;
    }

    /** A success has a reason only if {@link AlreadyDone} has ended the handler. */
    boolean isAlreadyDone() {
        return state == Wire.State.succeeded && !why.isEmpty();
    }

    boolean isPostponed() {
        return state == Wire.State.failed && error instanceof Later;
    }

    boolean isPayloadUnreadable() {
        return error instanceof Failed failed && failed.isPayloadUnreadable();
    }

    void tell(List<Listener> listeners, Run run) {
        for (Listener listener : listeners) {
            try {
                if (error == null) {
                    listener.succeeded(run);
                } else if (state == Wire.State.skipped || isPostponed()) {
                    listener.skipped(run, why);
                } else {
                    listener.failed(run, error);
                }
            } catch (Throwable fault) {
                WorkLoop.LOG.log(System.Logger.Level.WARNING, "a listener has failed", fault);
            }
        }
    }

    private static void close(AutoCloseable scope) {
        try {
            scope.close();
        } catch (Throwable fault) {
            WorkLoop.LOG.log(System.Logger.Level.WARNING, "a listener has failed", fault);
        }
    }

    private static End by(Throwable error, Run run) {
        boolean isByStop = run.cancellation.isByStop();
        if (error instanceof AlreadyDone) {
            return new End(Wire.State.succeeded, error.getMessage(), null);
        } else if (error instanceof Later && !isByStop) {
            return new End(Wire.State.failed, error.getMessage(), error);
        } else if (error instanceof Skip && !isByStop) {
            return new End(Wire.State.skipped, error.getMessage(), error);
        } else if (error instanceof Failed && !isByStop) {
            if (error.getCause() != null) {
                run.log(error.getCause());
            }
            return new End(Wire.State.failed, error.getMessage(), error);
        } else if (!run.cancellation.isOrdered()) {
            run.log(error);
            return new End(Wire.State.failed, error.toString(), error);
        } else if (!(error instanceof InterruptedException
                || error instanceof CancellationException)) {
            run.log(error);
        }
        return isByStop ? byStop(error) : new End(Wire.State.cancelled, "", error);
    }

    private static Throwable unwrapped(Throwable error) {
        boolean isWrapper = error instanceof CompletionException
                || error instanceof ExecutionException
                || error instanceof UndeclaredThrowableException;
        return isWrapper && error.getCause() != null ? unwrapped(error.getCause()) : error;
    }
}
