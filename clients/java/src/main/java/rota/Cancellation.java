package rota;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells a handler, once, that it is to stop; whoever orders that waits for none of it. */
final class Cancellation {
    private final Set<Runnable> actions = ConcurrentHashMap.newKeySet();
    private volatile boolean isOrdered;
    private volatile boolean isByStop;
    private Thread handler;

    boolean isOrdered() {
        return isOrdered;
    }

    /** Whether the worker's stop was the cause, so that another worker repeats the run. */
    boolean isByStop() {
        return isByStop;
    }

    void order(boolean isByStop, CancellationThreads threads) {
        this.isByStop = isByStop;
        isOrdered = true;
        // An interrupt closes the channel that its thread is in, and waits for that.
        threads.runInterrupt(this::interrupt);
        threads.runActions(this::fireAll);
    }

    /** The calling thread is the one to interrupt. */
    synchronized void enter() {
        handler = Thread.currentThread();
    }

    /** If the calling thread has entered, no interrupt is pending or will come. */
    synchronized void leave() {
        if (handler == Thread.currentThread()) {
            handler = null;
            Thread.interrupted();
        }
    }

    Run.Registration add(Runnable action) {
        actions.add(action);
        if (isOrdered) {
            fire(action);
        }
        return () -> actions.remove(action);
    }

    /** Reports an action's error as uncaught, but goes on, since a spare thread must not end. */
    private void fireAll() {
        for (Runnable action : actions) {
            try {
                fire(action);
            } catch (Error error) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
            }
        }
    }

    private void fire(Runnable action) {
        if (actions.remove(action)) {
            action.run();
        }
    }

    private synchronized void interrupt() {
        if (handler != null) {
            handler.interrupt();
        }
    }
}
