package rota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients/conformance cannot ask of every language. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OpenRunTest {
    private static final Wire.Entry GO = new Wire.Entry(true, null, null, null, null);
    private static final Wire.Entry KILL = new Wire.Entry(true, "killed", 0L, null, null);
    private static final Deadline FAR = Deadline.in(3_600_000);

    private final Semaphore news = new Semaphore(0);
    /** Released by the handler when it has come somewhere, and by the test to let it go on. */
    private final Semaphore reached = new Semaphore(0);
    private final Semaphore gate = new Semaphore(0);
    private final CompletableFuture<Void> work = new CompletableFuture<>();
    private volatile Deadline now = new Deadline(0, 0);
    private final StallClock clock = new StallClock(() -> now);

    @RotaJob("stage")
    CompletionStage<Void> stage(Run run) {
        run.onCancel(reached::release);
        reached.release();
        return work;
    }

    private OpenRun begin(Handler handler, Listener... listeners) throws InterruptedException {
        OpenRun open = permit("j", handler, listeners);
        reached.acquire();
        return open;
    }

    /** A run of {@code job} for which a node has just said go. */
    private OpenRun permit(String job, Handler handler, Listener... listeners) {
        Wire.Offer offer = new Wire.Offer("r", 1, job, "h", "", 1, "1/1", "k", null, null, "", "",
                null, null, null);
        Worker worker = new Worker("a").on("h", handler);
        List.of(listeners).forEach(worker::listen);
        OpenRun open = new OpenRun(offer, worker.settings(null), clock, news::release);
        open.obey(GO, FAR);
        return open;
    }

    private Wire.Item end(OpenRun open) throws InterruptedException {
        news.acquire();
        return open.tell(1 << 20, false).item();
    }

    private void pause() {
        reached.release();
        gate.acquireUninterruptibly();
    }

    @Test
    void aRunThatIsCancelledWhileItWaitsBehindABurstEndsAtOnce() throws Exception {
        List<Consumer<OpenRun>> causes = List.of(
                open -> open.obey(KILL, FAR),
                open -> open.obey(new Wire.Entry(false, null, null, null, null), FAR),
                OpenRun::cancelForStop,
                open -> {
                    open.obey(GO, Deadline.in(0));
                    open.checkLease();
                });
        List<OpenRun> cancelled = new ArrayList<>();
        List<String> ends = new ArrayList<>();
        OpenRun.STARTER.add("burst", this::pause);
        reached.acquire();
        try {
            for (Consumer<OpenRun> cause : causes) {
                OpenRun open = permit("burst", run -> {});
                assertEquals(Wire.State.running, open.tell(1, false).item().state());
                cause.accept(open);
                Wire.Item end = end(open);
                ends.add(end.state() + ":" + end.why());
                cancelled.add(open);
            }
        } finally {
            gate.release();
        }
        assertEquals(List.of("cancelled:", "cancelled:", "cancelled:stop", "cancelled:"), ends);
        assertEquals(Wire.State.succeeded, end(permit("burst", run -> {})).state());
        for (OpenRun open : cancelled) {
            open.obey(new Wire.Entry(false, null, null, true, null), FAR);
            assertTrue(open.isOver());
            assertEquals(Wire.State.cancelled, open.tell(1 << 20, false).item().state());
        }
    }

    @Test
    void aJobDoesNotWaitForTheEndOfABurstThoughItGetsMoreRuns() throws Exception {
        for (int count = 0; count < 3; count++) {
            OpenRun.STARTER.add("burst", this::pause);
        }
        reached.acquire();
        OpenRun other = permit("other", run -> {});
        gate.release();
        reached.acquire();
        OpenRun.STARTER.add("other", () -> {});
        gate.release();
        try {
            assertEquals(Wire.State.succeeded, end(other).state());
        } finally {
            gate.release();
        }
    }

    @Test
    void aStartThatRunsOutOfMemoryIsRepeated() throws Exception {
        Semaphore failures = new Semaphore(2);
        OpenRun.STARTER.add("j", () -> {
            if (failures.tryAcquire()) {
                throw new OutOfMemoryError("the heap is full");
            }
            reached.release();
        });
        assertEquals(Wire.State.succeeded, end(permit("j", run -> {})).state());
        assertEquals(1, reached.availablePermits());
    }

    @Test
    void takingTurnsNeedsNoMemory() throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] allocatedBytes = new long[20];
        OpenRun.STARTER.add("first", this::pause);
        reached.acquire();
        for (int count = 0; count < allocatedBytes.length; count++) {
            int index = count;
            OpenRun.STARTER.add("job" + index % 2, () -> {
                allocatedBytes[index] = threads.getCurrentThreadAllocatedBytes();
                reached.release();
            });
        }
        gate.release();
        while (!reached.tryAcquire(allocatedBytes.length)) {
            // If this thread blocked, the starter might allocate in order to wake it.
            Thread.yield();
        }
        // The first turns may load classes.
        assertEquals(allocatedBytes[10], allocatedBytes[19]);
    }

    @Test
    void aKilledStageKeepsItsRunUntilItsWorkHasEnded() throws Exception {
        OpenRun open = begin(new Worker("a").register(this).settings(null).handlers().get("stage"));
        open.obey(KILL, FAR);
        reached.acquire();
        work.completeExceptionally(new IllegalStateException("rolled back"));
        Wire.Item end = end(open);
        assertEquals(Wire.State.cancelled, end.state());
        assertTrue(end.text().contains("rolled back"), end.text());
    }

    @Test
    void checkTakesThePlaceOfTheInterrupt() throws Exception {
        OpenRun open = begin(run -> {
            reached.release();
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            try {
                run.check();
            } finally {
                run.log("interrupted: " + Thread.interrupted());
            }
        });
        open.obey(KILL, FAR);
        assertEquals("interrupted: false\n", end(open).text());
    }

    @Test
    void anyErrorAfterAStopHandsTheRunBack() throws Exception {
        OpenRun open = begin(run -> {
            pause();
            throw new Failed("the statement broke").withoutRetry();
        });
        open.cancelForStop();
        gate.release();
        Wire.Item end = end(open);
        assertEquals("cancelled stop null", end.state() + " " + end.why() + " " + end.retry_ms());
    }

    @Test
    void checkWaitsForANodeAfterAStall() throws Exception {
        OpenRun open = begin(run -> {
            pause();
            run.check();
            reached.release();
        });
        open.obey(GO, Deadline.in(0));
        now = now.plus(10_000);
        gate.release();
        news.acquire(2);
        assertEquals(0, reached.availablePermits());
        open.obey(GO, FAR);
        reached.acquire();
    }

    @Test
    void stallsWithoutAnAnswerDoNotKeepARunForEver() throws Exception {
        OpenRun open = begin(run -> pause());
        open.obey(GO, Deadline.in(0));
        for (int stall = 0; stall <= 12; stall++) {
            now = now.plus(1_000);
            open.checkLease();
            assertEquals(stall == 12, open.run.cancellation.isOrdered());
        }
        gate.release();
    }

    @Test
    void aKillWaitsForNoChannel() throws Exception {
        var stuck = new AbstractInterruptibleChannel() {
            void write() {
                begin();
                pause();
            }

            @Override
            protected void implCloseChannel() {
                pause();
            }
        };
        OpenRun open = begin(run -> stuck.write());
        open.obey(KILL, FAR);
        reached.acquire();
        assertEquals(Wire.State.running, open.tell(1, false).item().state());
        gate.release(2);
    }

    @Test
    void checkSeesALeaseThatHasEndedDuringASuspend() throws Exception {
        OpenRun open = begin(run -> {
            pause();
            run.check();
        });
        open.obey(GO, new Deadline(FAR.nanos(), 0));
        gate.release();
        assertEquals(Wire.State.cancelled, end(open).state());
        assertTrue(new Deadline(System.nanoTime(), FAR.wallMillis()).hasPassed());
    }

    @Test
    void aCancellationThatNobodyOrderedIsAFailureWithAShortReason() throws Exception {
        Wire.Item end = end(begin(run -> {
            reached.release();
            throw new CancellationException("😀".repeat(500));
        }));
        assertEquals(Wire.State.failed, end.state());
        assertEquals("java.util.concurrent.CancellationException: " + "😀".repeat(239), end.why());
    }

    @Test
    void aReturnAfterAKillIsHeardAsAFailure() throws Exception {
        CompletableFuture<Throwable> heard = new CompletableFuture<>();
        begin(run -> pause(), new Listener() {
            @Override
            public void failed(Run run, Throwable error) {
                heard.complete(error);
            }
        }).obey(KILL, FAR);
        gate.release();
        assertEquals("killed", heard.get().getMessage());
    }

    @Test
    void aSlowListenerHoldsTheSlotAndNotTheEnd() throws Exception {
        OpenRun open = begin(run -> {}, new Listener() {
            @Override
            public void succeeded(Run run) {
                pause();
            }
        });
        assertEquals(Wire.State.succeeded, end(open).state());
        open.obey(new Wire.Entry(false, null, null, true, null), FAR);
        assertFalse(open.isOver());
        gate.release();
        news.acquire();
        assertTrue(open.isOver());
    }
}
