package rota;

import java.lang.reflect.UndeclaredThrowableException;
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
    static End of(Handler handler, Run run) {
        Run.CURRENT.set(run);
        try {
            run.check();
            handler.handle(run);
            // Also after a cancellation: it may have done all its work, which must not be repeated.
            return new End(Wire.State.succeeded, "", null);
        } catch (Throwable error) {
            return by(unwrapped(error), run);
        } finally {
            Run.CURRENT.remove();
        }
    }

    Long retryMillis() {
        return error instanceof Failed failed ? failed.retryMillis() : null;
    }

    void tell(List<Listener> listeners, Run run) {
        for (Listener listener : listeners) {
            try {
                if (error == null) {
                    listener.succeeded(run);
                } else if (error instanceof Skip) {
                    listener.skipped(run, why);
                } else {
                    listener.failed(run, error);
                }
            } catch (Throwable fault) {
                WorkLoop.LOG.log(System.Logger.Level.WARNING, "a listener has failed", fault);
            }
        }
    }

    private static End by(Throwable error, Run run) {
        if (error instanceof Skip) {
            return new End(Wire.State.skipped, error.getMessage(), error);
        } else if (error instanceof Failed) {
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
        return new End(Wire.State.cancelled, "", error);
    }

    private static Throwable unwrapped(Throwable error) {
        boolean isWrapper = error instanceof CompletionException
                || error instanceof ExecutionException
                || error instanceof UndeclaredThrowableException;
        return isWrapper && error.getCause() != null ? unwrapped(error.getCause()) : error;
    }
}
