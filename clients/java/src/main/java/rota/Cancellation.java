package rota;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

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

    /** {@code spare} has a thread already, and does the work for which none can be created. */
    void order(boolean isByStop, Executor spare) {
        this.isByStop = isByStop;
        isOrdered = true;
        // An interrupt closes the channel that its thread is in, and waits for that.
        inBackground(this::interrupt, spare);
        inBackground(() -> actions.forEach(this::fire), spare);
    }

    private static void inBackground(Runnable work, Executor spare) {
        try {
            WorkLoop.daemon("cancel", work).start();
        } catch (OutOfMemoryError noThread) {
            spare.execute(work);
        }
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
