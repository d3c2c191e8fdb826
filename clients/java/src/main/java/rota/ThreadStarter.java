package rota;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts the threads of runs in the background, and lets the jobs take turns.
 *
 * <p>Each start waits until the new thread runs, so on a busy machine a burst takes seconds. That
 * must hold up neither the other jobs nor the reports that renew leases.
 */
final class ThreadStarter {
    /** The waiting starts of one job; there is at least one. */
    private record JobQueue(String job, Queue<Runnable> starts) {}

    /** Begins with the job whose turn is next. */
    private final List<JobQueue> waiting = new ArrayList<>();
    private boolean isWorking;

    /** Queues {@code start}. It is repeated if memory runs out, and may throw nothing else. */
    synchronized void add(String job, Runnable start) {
        if (!isWorking) {
            WorkLoop.daemon("starter", this::work).start();
            isWorking = true;
        }
        for (JobQueue queue : waiting) {
            if (queue.job().equals(job)) {
                queue.starts().add(start);
                return;
            }
        }
        waiting.add(new JobQueue(job, new LinkedList<>(List.of(start))));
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

    /**
     * Returns null if nothing waits; the next {@link #add} then starts a new thread. It allocates
     * nothing, so a full heap cannot make it drop a start.
     */
    private synchronized Runnable next() {
        isWorking = !waiting.isEmpty();
        if (!isWorking) {
            return null;
        }
        JobQueue queue = waiting.remove(0);
        Runnable start = queue.starts().remove();
        if (!queue.starts().isEmpty()) {
            waiting.add(queue);
        }
        return start;
    }
}
