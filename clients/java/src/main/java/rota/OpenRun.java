package rota;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;

/** A run from its offer until it gives its slot back; any thread may use it. */
final class OpenRun {
    /** What a report says of it; {@code isAll} is false if more is to be said at once. */
    record Told(OpenRun run, Wire.Item item, Output.Piece piece, boolean isAll) {}

    static final long GRACE_MILLIS = 5_000;
    /** Shared by all workers of the process. */
    static final ThreadStarter STARTER = new ThreadStarter();
    /** How long a node keeps a run without a report. */
    private static final long KEPT_MILLIS = 30_000;

    final Run run;
    private final Handler handler;
    private final List<Listener> listeners;
    private final CancellationThreads cancellationThreads;
    /** Must not wait for anything. */
    private final Runnable onNews;
    private final StallClock clock;
    private Deadline leaseEnd;
    /** Until when, by {@link #clock}, a lease that has ended may still be renewed; or null. */
    private Long askingEnd;
    /** Null until it is cancelled. */
    private Deadline graceEnd;
    /** Null until a node has said go; it may then still wait for {@link #STARTER}. */
    private Thread thread;
    private End end;
    private boolean isBusy;
    /** Why a node wants it no more, so that a return may not count; or null. */
    private volatile String overruling;
    private boolean isOurs = true;

    OpenRun(Wire.Offer offer, WorkLoop.Settings settings, StallClock clock, Runnable onNews) {
        this.run = new Run(offer, settings.mapper(), this::awaitLease);
        this.handler = settings.handlers().get(offer.handler());
        this.listeners = settings.listeners();
        this.cancellationThreads = settings.cancellationThreads();
        this.clock = clock;
        this.onNews = onNews;
    }

    synchronized boolean isOurs() {
        return isOurs;
    }

    synchronized boolean isOwnThread() {
        return thread == Thread.currentThread();
    }

    synchronized boolean isOver() {
        return !isOurs && !isBusy;
    }

    /** Whether its handler has outlasted its grace, and its job wants the process to end then. */
    synchronized boolean demandsExit() {
        return "exit".equals(run.offer.deaf()) && isRunning()
                && graceEnd != null && graceEnd.hasPassed();
    }

    /** With at most {@code room} bytes of output; an end goes only with the last of that. */
    synchronized Told tell(int room, boolean isLeaving) {
        if (isLeaving) {
            returnUnlessBegun();
        }
        Output.Piece piece = run.output.unsent(room);
        boolean isAll = piece.isAll() && room > 0;
        Wire.State going = thread == null ? Wire.State.started : Wire.State.running;
        End told = end != null && isAll ? end : new End(going, "", null);
        Wire.Item item = new Wire.Item(run.id(), run.fence(), told.state(), piece.offset(),
                piece.text(), told.why(), told.retryMillis(), told.isPayloadUnreadable(),
                told.state() == Wire.State.failed && graceEnd == null, told.isPostponed(),
                told.isAlreadyDone());
        return new Told(this, item, piece, isAll);
    }

    synchronized void obey(Wire.Entry entry, Deadline newLeaseEnd) {
        leaseEnd = newLeaseEnd;
        askingEnd = leaseEnd.hasPassed() ? askingEnd : null;
        if (isRunning()) {
            overruling = entry.go() ? entry.cancel() : "the run is no longer this worker's";
        }
        if (!entry.go()) {
            isOurs = false;
            cancel(GRACE_MILLIS, false);
        } else if (thread != null || end != null) {
            if (entry.cancel() != null) {
                cancel(Objects.requireNonNullElse(entry.grace_ms(), GRACE_MILLIS), false);
            }
        } else if (entry.cancel() != null) {
            finish(new End(Wire.State.cancelled, "", null));
        } else if (!leaseEnd.hasPassed()) {
            begin();
        }
    }

    synchronized void returnUnlessBegun() {
        if (thread == null && end == null) {
            finish(End.byStop(null));
        }
    }

    synchronized void cancelForStop() {
        giveUp("the worker was told to stop, and its grace is over", true);
    }

    /** Cancels the run if its lease has ended, unless the process was stalled and can still ask. */
    synchronized void checkLease() {
        if (!lacksLease()) {
            return;
        }
        askingEnd = Objects.requireNonNullElseGet(askingEnd, clock::recoveryEnd);
        if (clock.awakeMillis() < askingEnd && !leaseEnd.plus(KEPT_MILLIS).hasPassed()) {
            onNews.run();
        } else {
            giveUp("no node has renewed its lease in time", false);
        }
    }

    /** Holds the caller back until the run has a lease or is cancelled. */
    private synchronized void awaitLease() {
        boolean wasInterrupted = false;
        for (checkLease(); lacksLease(); checkLease()) {
            try {
                wait(50);
            } catch (InterruptedException interrupt) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean lacksLease() {
        return isRunning() && graceEnd == null && leaseEnd.hasPassed();
    }

    /** Cancels for a cause that the node cannot know, and so writes it into the log. */
    private void giveUp(String cause, boolean isByStop) {
        if (isRunning() && graceEnd == null) {
            run.log("rota worker: giving this run up: " + cause);
            cancel(GRACE_MILLIS, isByStop);
        }
    }

    private void begin() {
        try {
            thread = WorkLoop.daemon(run.job(), this::perform);
            STARTER.add(run.job(), this::startThread);
        } catch (OutOfMemoryError noThread) {
            fail(noThread);
        }
    }

    private synchronized void startThread() {
        try {
            if (end == null) {
                thread.start();
                isBusy = true;
            }
        } catch (OutOfMemoryError noThread) {
            fail(noThread);
        }
    }

    private void fail(OutOfMemoryError noThread) {
        finish(new End(Wire.State.failed, noThread.toString(), noThread));
    }

    synchronized boolean isRunning() {
        return thread != null && end == null;
    }

    /**
     * Ends a run whose thread has not started. A handler is told only once, since a second
     * interrupt would hit its cleanup.
     */
    private void cancel(long graceMillis, boolean isByStop) {
        if (isRunning() && thread.getState() == Thread.State.NEW) {
            finish(isByStop ? End.byStop(null) : new End(Wire.State.cancelled, "", null));
        } else if (isRunning() && graceEnd == null) {
            graceEnd = Deadline.in(graceMillis);
            run.cancellation.order(isByStop, cancellationThreads);
        }
    }

    private void perform() {
        // Even describing an error may fail, as when memory is out.
        End reached = new End(Wire.State.failed, "the handler's error cannot be described", null);
        try {
            run.cancellation.enter();
            reached = End.of(handler, listeners, run);
            finish(reached);
            End heard = overruling == null || reached.state() != Wire.State.succeeded
                    ? reached
                    : new End(Wire.State.cancelled, "", new CancellationException(overruling));
            heard.tell(listeners, run);
        } finally {
            synchronized (this) {
                isBusy = false;
                finish(reached);
            }
        }
    }

    private synchronized void finish(End reached) {
        end = reached;
        onNews.run();
    }
}
