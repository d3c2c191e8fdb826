package rota;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts the threads of runs in the background, and lets the jobs take turns.
 *
 * <p>Each start waits until the new thread runs, so on a busy machine a burst takes seconds. That
 * must hold up neither the other jobs nor the reports that renew leases.
 */
final class ThreadStarter {
    /** The waiting starts by job, beginning with the job whose turn is next. */
    private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>();
    private boolean isWorking;

    /** Queues {@code start}. It is repeated if it runs out of memory, and may throw nothing else. */
    synchronized void add(String job, Runnable start) {
        if (!isWorking) {
            WorkLoop.daemon("starter", this::work).start();
            isWorking = true;
        }
        waiting.computeIfAbsent(job, name -> new LinkedList<>()).add(start);
    }

    private void work() {
        Runnable start = null;
        while (true) {
            try {
                start = start == null ? next() : start;
                if (start == null) {
                    return;
                }
                start.run();
                start = null;
            } catch (OutOfMemoryError shortage) {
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
        Queue<Runnable> starts = waiting.remove(job);
        Runnable start = starts.remove();
        if (!starts.isEmpty()) {
            waiting.put(job, starts);
        }
        return start;
    }
}
