package rota;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Speaks docs/reference/worker-protocol.md, from a worker's start to its stop.
 *
 * <p>Polls, reports and declarations have a thread each. A fourth watches the deadlines, so that no
 * request can hold up a cancellation.
 */
final class WorkLoop {
    record Settings(
            String app, long build, int slots, long graceMillis, Connection connection,
            Map<String, Handler> handlers, List<Wire.Job> jobs, List<Listener> listeners,
            PayloadMapper mapper, CancellationThreads cancellationThreads) {}

    private enum Request { POLL, REPORT, DECLARATION }

    static final System.Logger LOG = System.getLogger("rota");
    /** JSON may take six bytes for one, and a report has at most 1 MiB. */
    private static final int REPORT_BYTES = 120_000;
    private static final long RETRY_MILLIS = 300;

    /** Done when the first declaration is accepted, or the loop is over. */
    final CompletableFuture<Void> ready = new CompletableFuture<>();
    final CompletableFuture<Void> over = new CompletableFuture<>();

    private final Settings settings;
    /** Separate, so that a refused poll does not go on with the sockets of the reports. */
    private final Connection polls;
    private final String name = uniqueName();
    private final Map<String, OpenRun> open = new ConcurrentHashMap<>();
    private final Map<Request, Thread> threads = new ConcurrentHashMap<>();
    private final Set<Request> accepted = ConcurrentHashMap.newKeySet();
    private final Set<Integer> masters = ConcurrentHashMap.newKeySet();
    private final Set<String> complaints = ConcurrentHashMap.newKeySet();
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();
    /** Apart, so that refused polls never take reports from a node that renews their leases. */
    private final AtomicInteger pollNode = new AtomicInteger();
    private final AtomicInteger reportNode = new AtomicInteger();
    private final Semaphore news = new Semaphore(0);
    private final Semaphore freedSlots = new Semaphore(0);
    private final CountDownLatch known = new CountDownLatch(1);
    /** A new token takes a moment to reach every node. */
    private final Deadline tokenPatience = Deadline.in(3_000);
    private final StallClock clock = new StallClock(() -> Deadline.in(0));
    /** How many polls in a row have got a 503; only the polling thread uses it. */
    private long unavailablePolls;
    private volatile Deadline healthEnd = Deadline.in(0);
    private volatile Deadline leftAt;
    private volatile boolean isLeaveHeard;
    private volatile boolean isTokenRefused;
    private volatile Refused refusal;
    private volatile Throwable crash;

    WorkLoop(Settings settings) {
        this.settings = settings;
        polls = new Connection(settings.connection());
        pollNode.set(settings.connection().order().get(0));
        reportNode.set(pollNode.get());
        for (Request request : Request.values()) {
            threads.put(request, daemon(request.name(), () -> guard(() -> repeat(request))));
        }
    }

    static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, "rota-" + name);
        thread.setDaemon(true);
        return thread;
    }

    /** If a thread cannot be created, ends the loop and throws that error. */
    void start() {
        try {
            startThreads();
        } catch (OutOfMemoryError noThread) {
            leave();
            finish();
            throw noThread;
        }
    }

    private void startThreads() {
        settings.cancellationThreads().start();
        threads.values().forEach(Thread::start);
        // It keeps the JVM alive, as a server's thread would.
        Thread watcher = new Thread(() -> {
            guard(this::watch);
            finish();
        }, "rota-worker");
        watcher.setDaemon(false);
        watcher.start();
    }

    synchronized void leave() {
        if (leftAt == null) {
            leftAt = Deadline.in(0);
            news.release();
            freedSlots.release();
            // The poll may be at a node that does not hear of the leave.
            threads.get(Request.POLL).interrupt();
        }
    }

    boolean isHealthy() {
        return leftAt == null && !healthEnd.hasPassed();
    }

    boolean isTokenRefused() {
        return isTokenRefused;
    }

    private void renewHealth() {
        isTokenRefused = false;
        healthEnd = Deadline.in(60_000);
    }

    /** Whether the loop would wait for the calling thread. */
    boolean isOwnThread() {
        return open.values().stream().anyMatch(OpenRun::isOwnThread);
    }

    /** What has ended the loop; null if nothing but a stop. */
    Refused refusal() {
        return refusal;
    }

    /** The unexpected error that has ended the loop; or null. */
    Throwable crash() {
        return crash;
    }

    /** Ends the worker with a thread that fails: without that thread it would only seem to work. */
    private void guard(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error error) {
            crash = error;
            leave();
            LOG.log(Level.ERROR, "the worker stops", error);
        }
    }

    private void watch() {
        while (!isDone()) {
            try {
                clock.tick();
                open.values().forEach(this::enforceDeadlines);
                freeSlots();
            } catch (OutOfMemoryError ofAHandler) {
                // Leases are looked at again in a moment.
            }
            LockSupport.parkNanos(MILLISECONDS.toNanos(50));
        }
        for (OpenRun run : open.values()) {
            if (run.isRunning()) {
                String line = "run " + run.run.id() + " will be lost: the worker stops, and"
                        + " its cancelled handler is still running; make the handler end when it"
                        + " is interrupted, or raise the worker's grace";
                LOG.log(Level.ERROR, line);
                // A shutdown hook may have closed the logger already.
                System.err.println("rota worker: " + line);
            }
        }
    }

    private void finish() {
        over.complete(null);
        ready.complete(null);
        threads.values().forEach(Thread::interrupt);
        settings.cancellationThreads().stop();
    }

    private void enforceDeadlines(OpenRun run) {
        run.checkLease();
        if (hasLeftFor(settings.graceMillis())) {
            run.cancelForStop();
        }
        if (run.demandsExit()) {
            // A logger may buffer, and shutdown hooks would wait for this very handler.
            System.err.println("rota worker: run " + run.run.id()
                    + " ignores its cancellation; the process ends");
            Runtime.getRuntime().halt(70);
        }
    }

    private void freeSlots() {
        if (open.values().removeIf(OpenRun::isOver)) {
            freedSlots.release();
        }
    }

    private boolean isDone() {
        boolean isSettled = isLeaveHeard && !threads.get(Request.POLL).isAlive()
                || refusal != null && accepted.isEmpty()
                || hasLeftFor(2_000);
        return isSettled && open.isEmpty()
                || hasLeftFor(settings.graceMillis() + OpenRun.GRACE_MILLIS);
    }

    private boolean hasLeftFor(long millis) {
        return leftAt != null && leftAt.plus(millis).hasPassed();
    }

    private void repeat(Request request) {
        long pauseMillis = 0;
        while (request == Request.REPORT ? !over.isDone() : leftAt == null) {
            try {
                long wait = pauseMillis;
                pauseMillis = 0;
                awaitTurn(request, wait);
                pauseMillis = request == Request.REPORT || leftAt == null ? attempt(request) : 0;
            } catch (InterruptedException | OutOfMemoryError passing) {
                // An interrupt says that the node has changed, or that all is over.
            }
        }
    }

    private void awaitTurn(Request request, long pauseMillis) throws InterruptedException {
        switch (request) {
            case REPORT -> {
                news.tryAcquire(pauseMillis, MILLISECONDS);
                news.drainPermits();
            }
            case POLL -> {
                MILLISECONDS.sleep(pauseMillis);
                freedSlots.drainPermits();
                while (open.size() >= settings.slots() && leftAt == null) {
                    freedSlots.acquire();
                }
            }
            case DECLARATION -> {
                MILLISECONDS.sleep(pauseMillis);
                known.await();
            }
        }
    }

    /** Returns the milliseconds until the next request of its kind. */
    private long attempt(Request request) throws InterruptedException {
        int asked = (request == Request.REPORT ? reportNode : pollNode).get();
        try {
            long pauseMillis = switch (request) {
                case POLL -> poll(asked);
                case REPORT -> report(asked);
                case DECLARATION -> declare(asked);
            };
            accepted.add(request);
            return pauseMillis;
        } catch (IOException | RuntimeException | VirtualMachineError error) {
            complain(asked, request, error);
            if (request == Request.DECLARATION) {
                return 5_000;
            }
            leaveNode(asked, request, error);
            return request == Request.POLL ? pauseAfterPoll(error) : RETRY_MILLIS;
        }
    }

    private long pauseAfterPoll(Throwable error) {
        boolean isUnavailable = error instanceof Refused refused && refused.status() == 503;
        return isUnavailable && ++unavailablePolls <= 8 ? 50 : RETRY_MILLIS;
    }

    private void leaveNode(int asked, Request failed, Throwable error) {
        int next = (asked + 1) % settings.connection().nodeCount();
        if (!(error instanceof Refused)) {
            settings.connection().recordFailure(asked);
        }
        boolean hasPollMoved = pollNode.compareAndSet(asked, next);
        if (failed == Request.REPORT) {
            reportNode.compareAndSet(asked, next);
            // A poll at a node that has gone silent would wait for half a minute. Behind a single
            // address, any other failure says nothing about the node that has the poll.
            boolean isSilent = error.getCause() instanceof TimeoutException
                    || error.getCause() instanceof HttpTimeoutException;
            if (hasPollMoved && (next != asked || isSilent)) {
                threads.get(Request.POLL).interrupt();
            }
        }
    }

    private void complain(int asked, Request request, Throwable error) {
        // A declaration's 403 is about its jobs, and not about the token.
        if (error instanceof Refused refused && (refused.status() == 401
                || refused.status() == 403 && request != Request.DECLARATION)) {
            isTokenRefused = true;
            healthEnd = Deadline.in(0);
        }
        if (error instanceof Refused refused && isFinal(asked, request, refused)) {
            if (refusal == null) {
                refusal = refused;
                LOG.log(Level.ERROR, "the worker stops: " + refused.getMessage());
            }
            leave();
        } else if (complaints.size() < 100 && complaints.add(String.valueOf(error.getMessage()))) {
            LOG.log(Level.WARNING, error.getMessage() + "; trying again");
        }
    }

    /** Only what has never worked is the application's own fault. */
    private boolean isFinal(int asked, Request request, Refused refused) {
        if (refused.isFromMaster()) {
            masters.add(asked);
            return accepted.isEmpty() && masters.size() == settings.connection().nodeCount();
        }
        boolean isFirst = !accepted.contains(request);
        return switch (refused.status()) {
            case 400, 413, 422 -> isFirst;
            case 403, 404 -> request == Request.DECLARATION ? isFirst : accepted.isEmpty();
            case 401 -> accepted.isEmpty() && tokenPatience.hasPassed();
            default -> false;
        };
    }

    private long declare(int asked) throws IOException, InterruptedException {
        String query = "from=" + Connection.escaped(settings.app()) + "&build=" + settings.build();
        Connection connection = settings.connection();
        HttpRequest.Builder request = connection
                .post(asked, "apply?" + query, Map.of("items", settings.jobs()))
                .header("Rota-Worker", name);
        Wire.Declared declared;
        try {
            declared = connection.send(request, 30_000, Wire.Declared.class, () -> {});
        } catch (Refused refused) {
            throw Declaration.naming(settings.jobs(), refused);
        }
        declared.results().orElse(List.of()).forEach(this::logOutcome);
        if (ready.complete(null)) {
            LOG.log(Level.INFO, "worker " + name + " of " + settings.app() + " has the handlers "
                    + settings.handlers().keySet());
        }
        complaints.clear();
        // Again and again: after a rollback this build is the greatest once more.
        return Math.max(50, declared.repeat_ms().orElse(60_000L));
    }

    private void logOutcome(Wire.Outcome outcome) {
        if ("refused".equals(outcome.action())) {
            logOnce(Level.ERROR, "job " + outcome.name() + " is refused: " + outcome.detail());
        }
        for (String warning : outcome.warnings().orElse(List.of())) {
            logOnce(Level.WARNING, "job " + outcome.name() + ": " + warning);
        }
    }

    private void logOnce(Level level, String line) {
        if (warnings.add(line)) {
            LOG.log(level, line);
        }
    }

    private long poll(int asked) throws IOException, InterruptedException {
        Wire.Poll poll = new Wire.Poll(settings.app(), settings.build(), name,
                List.copyOf(settings.handlers().keySet()), settings.slots() - open.size(),
                settings.slots(), 25_000);
        Deadline soon = Deadline.in(1_000);
        List<Wire.Offer> offers = polls.send(polls.post(asked, "work:poll", poll),
                35_000, Wire.Offers.class, this::renewHealth).runs();
        unavailablePolls = 0;
        if (offers.isEmpty()) {
            // A node that stops answers at once.
            return soon.hasPassed() ? 0 : RETRY_MILLIS;
        }
        reportNode.set(asked);
        for (Wire.Offer offer : offers) {
            open.putIfAbsent(offer.run(), new OpenRun(offer, settings, clock, news::release));
        }
        news.release();
        return 0;
    }

    private long report(int asked) throws IOException, InterruptedException {
        boolean isLeaving = leftAt != null;
        List<OpenRun.Told> all = tell(isLeaving);
        Wire.Report report = new Wire.Report(settings.app(), settings.build(), name, isLeaving,
                all.stream().map(OpenRun.Told::item).toList());
        Deadline sentAt = Deadline.in(0);
        Connection connection = settings.connection();
        Wire.Answer answer = connection.send(
                connection.post(asked, "work:report", report), 3_000, Wire.Answer.class, () -> {});
        if (open.size() >= settings.slots()) {
            renewHealth();
        }
        long pauseMillis = answer.beat_ms();
        for (OpenRun.Told told : all) {
            Wire.Entry entry = answer.runs().get(told.item().run());
            if (entry == null) {
                pauseMillis = Math.min(pauseMillis, RETRY_MILLIS);
            } else if (!over.isDone()) {
                told.run().run.output.confirm(told.piece());
                long leaseMillis = entry.lease_ms() == null ? answer.lease_ms() : entry.lease_ms();
                if (leftAt != null) {
                    told.run().returnUnlessBegun();
                }
                told.run().obey(entry, sentAt.plus(leaseMillis));
                pauseMillis = told.isAll() ? pauseMillis : 0;
                if (Boolean.TRUE.equals(entry.taken())) {
                    LOG.log(Level.DEBUG, () -> "run " + told.item().run()
                            + " has its end recorded: " + told.item().state());
                }
            }
        }
        freeSlots();
        isLeaveHeard = isLeaving;
        known.countDown();
        return pauseMillis;
    }

    private List<OpenRun.Told> tell(boolean isLeaving) {
        List<OpenRun> runs = new ArrayList<>(open.values());
        // So that no talker holds up the others for long.
        Collections.shuffle(runs);
        List<OpenRun.Told> all = new ArrayList<>();
        int room = REPORT_BYTES;
        for (OpenRun run : runs) {
            if (run.isOurs()) {
                OpenRun.Told told = run.tell(room, isLeaving);
                room -= told.piece().size() + told.item().why().length();
                all.add(told);
            }
        }
        return all;
    }

    private static String uniqueName() {
        String chance = UUID.randomUUID().toString().substring(0, 8);
        // The name is also sent as a header.
        String host = hostName().replaceAll("[^!-~]", "_");
        return host + "/" + ProcessHandle.current().pid() + "/" + chance;
    }

    private static String hostName() {
        // The JDK's own way needs a resolver that knows the name.
        Path ofLinux = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.isReadable(ofLinux)
                    ? Files.readAllLines(ofLinux).get(0)
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException error) {
            return "localhost";
        }
    }
}
