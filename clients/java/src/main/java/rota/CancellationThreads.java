package rota;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Gives each step of a cancellation a new thread, or a spare one if the JVM can create none.
 *
 * <p>Interrupts and {@code onCancel} actions have a spare thread each, so that an action that hangs
 * there delays other actions, but no interrupt. The spare threads run from the worker's start to
 * its stop. After the stop, work for which no thread can be created is dropped.
 */
final class CancellationThreads {
    private final ThreadPoolExecutor forInterrupts = spare("spare-interrupts");
    private final ThreadPoolExecutor forActions = spare("spare-actions");

    void start() {
        forInterrupts.prestartCoreThread();
        forActions.prestartCoreThread();
    }

    void stop() {
        forInterrupts.shutdown();
        forActions.shutdown();
    }

    void runInterrupt(Runnable interrupt) {
        run(interrupt, forInterrupts);
    }

    void runActions(Runnable actions) {
        run(actions, forActions);
    }

    private static void run(Runnable work, ThreadPoolExecutor spare) {
        try {
            WorkLoop.daemon("cancel", work).start();
        } catch (OutOfMemoryError noThread) {
            spare.execute(work);
        }
    }

    private static ThreadPoolExecutor spare(String name) {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(),
                work -> WorkLoop.daemon(name, work), new ThreadPoolExecutor.DiscardPolicy());
    }
}
