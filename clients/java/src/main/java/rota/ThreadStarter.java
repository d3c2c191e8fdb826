package rota;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts the threads of handlers in the background, and lets the jobs take turns.
 *
 * <p>Each start waits until the new thread runs, so on a busy machine a burst takes seconds. That
 * must hold up neither the other jobs nor the reports that renew leases.
 */
final class ThreadStarter {
    /** The waiting starts by job. The map is in access order, so a lookup ends a job's turn. */
    private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>(16, 0.75f, true);
    private boolean isWorking;

    /** Queues {@code start}, which must not throw. If this call throws, nothing is queued. */
    synchronized void add(String job, Runnable start) {
        if (!isWorking) {
            WorkLoop.daemon("starter", this::work).start();
            isWorking = true;
        }
        waiting.computeIfAbsent(job, name -> new ArrayDeque<>()).add(start);
    }

    private void work() {
        while (true) {
            try {
                Runnable start = next();
                if (start == null) {
                    return;
                }
                start.run();
            } catch (OutOfMemoryError ofAHandler) {
                // Nobody else would start the waiting runs, so try again in a moment.
                LockSupport.parkNanos(MILLISECONDS.toNanos(50));
            }
        }
    }

    /** Returns null if nothing waits; the next {@link #add} then starts a new thread. */
    private synchronized Runnable next() {
        isWorking = !waiting.isEmpty();
        if (!isWorking) {
            return null;
        }
        String job = waiting.keySet().iterator().next();
        Queue<Runnable> starts = waiting.get(job);
        Runnable start = starts.remove();
        if (starts.isEmpty()) {
            waiting.remove(job);
        }
        return start;
    }
}
