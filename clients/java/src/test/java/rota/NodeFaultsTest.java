package rota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls and workers against a server whose replies each test chooses by path. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeFaultsTest {
    private record Reply(int status, String body) {}

    private static final Reply NONE = new Reply(0, "");
    private static final Reply ACCEPTED =
            new Reply(200, "{\"beat_ms\": 50, \"lease_ms\": 9000, \"runs\": {}}");
    private static final Reply UNAVAILABLE = new Reply(503, "{\"detail\": \"it stops\"}");
    private static final Reply MASTER =
            new Reply(404, "{\"detail\": \"master\", \"code\": \"workers-ask-nodes\"}");
    private static final String OFFER = """
            {"run": "%d", "fence": 1, "job": "j", "handler": "wait", "attempt": 1,
             "instant": "2026-12-01T01:00:00Z", "shard": "1/1", "key": "k"}""";

    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 9);
    private final String url = "http://127.0.0.1:" + server.getAddress().getPort();
    private final Connection connection = new Connection(url, "t", null);
    private final Worker worker = new Worker("shop").connection(connection);
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private final List<String> keys = new CopyOnWriteArrayList<>();
    private volatile Function<String, Reply> replies = NodeFaultsTest::asIdleNode;

    NodeFaultsTest() throws IOException {
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            exchange.getRequestBody().readAllBytes();
            keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
            paths.add(path);
            Reply reply = replies.apply(path);
            if (reply != NONE) {
                exchange.sendResponseHeaders(reply.status, reply.body.length());
                exchange.getResponseBody().write(reply.body.getBytes());
                exchange.close();
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        replies = NodeFaultsTest::asIdleNode;
        worker.close();
        server.stop(0);
    }

    private static Reply asIdleNode(String path) {
        return path.endsWith("poll") ? NONE : ACCEPTED;
    }

    private static void eventually(BooleanSupplier condition) throws InterruptedException {
        Deadline beforeAPollsTimeout = Deadline.in(25_000);
        while (!condition.getAsBoolean()) {
            assertFalse(beforeAPollsTimeout.hasPassed());
            Thread.sleep(10);
        }
    }

    /** In {@code work} and its threads, creating a thread fails whenever {@code isReached}. */
    private static void withThreadLimit(Runnable work, BooleanSupplier isReached) {
        InheritableThreadLocal<String> limit = new InheritableThreadLocal<>() {
            @Override
            protected String childValue(String value) {
                if (isReached.getAsBoolean()) {
                    throw new OutOfMemoryError(value);
                }
                return value;
            }
        };
        limit.set("unable to create native thread");
        try {
            work.run();
        } finally {
            limit.remove();
        }
    }

    private static String forThreeRuns(IntFunction<String> json) {
        return String.join(", ", IntStream.range(0, 3).mapToObj(json).toList());
    }

    private int count(String verb) {
        return Collections.frequency(paths, "/v1/work:" + verb);
    }

    @Test
    void behindOneAddressOnlyASilentReportClosesThePoll() throws Exception {
        worker.start();
        eventually(() -> count("poll") > 0 && count("report") > 5);
        paths.clear();
        replies = path -> path.endsWith("poll") ? NONE : UNAVAILABLE;
        eventually(() -> count("report") > 3);
        assertEquals(0, count("poll"));
        replies = path -> NONE;
        eventually(() -> count("poll") > 0);
    }

    /** Run 0's action throws an error, run 1's action hangs, and run 2 is killed after both. */
    @Test
    void killsArriveThoughTheWorkerCanCreateNoThread() throws Exception {
        CountDownLatch begun = new CountDownLatch(3);
        CountDownLatch interrupted = new CountDownLatch(3);
        List<String> actionThreads = new CopyOnWriteArrayList<>();
        worker.on("wait", run -> {
            run.onCancel(() -> {
                actionThreads.add(Thread.currentThread().getName());
                if (run.id().equals("0")) {
                    throw new OutOfMemoryError("the action needs a thread too");
                }
                interrupted.await();
            });
            begun.countDown();
            try {
                Thread.sleep(Long.MAX_VALUE);
            } finally {
                interrupted.countDown();
            }
        });
        replies = path -> {
            if (path.endsWith("poll")) {
                String offers = forThreeRuns(OFFER::formatted);
                return count("poll") > 1 ? NONE : new Reply(200, "{\"runs\": [" + offers + "]}");
            }
            String orders = forThreeRuns(run -> {
                boolean isKilled = begun.getCount() == 0 && run <= actionThreads.size();
                String cancel = isKilled ? ", \"cancel\": \"killed\"" : "";
                return "\"%d\": {\"go\": %b%s}".formatted(run, interrupted.getCount() > 0, cancel);
            });
            return new Reply(200, ACCEPTED.body.replace("{}", "{" + orders + "}"));
        };
        withThreadLimit(worker::start, () -> begun.getCount() == 0
                && Thread.currentThread().getName().matches("rota-(REPORT|spare.*)"));
        eventually(() -> interrupted.getCount() == 0 && actionThreads.size() == 3);
        assertTrue(actionThreads.stream().allMatch(name -> name.startsWith("rota-spare")));
    }

    @Test
    void aLoopCanBeLeftBeforeItsThreadsStart() {
        WorkLoop loop = new WorkLoop(worker.settings(connection));
        loop.leave();
        loop.start();
        loop.over.join();
        assertNull(loop.crash());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aLoopThatCannotCreateAllItsThreadsIsOver(int limit) {
        WorkLoop loop = new WorkLoop(worker.settings(connection));
        Thread caller = Thread.currentThread();
        AtomicInteger created = new AtomicInteger();
        assertThrows(OutOfMemoryError.class, () -> withThreadLimit(loop::start,
                () -> Thread.currentThread() == caller && created.incrementAndGet() > limit));
        assertTrue(loop.over.isDone());
    }

    @Test
    void anErrorOfAnActionReachesTheThreadsHandlerAndSkipsNoOtherAction() throws Exception {
        List<String> errors = new CopyOnWriteArrayList<>();
        ThreadGroup group = new ThreadGroup("application") {
            @Override
            public void uncaughtException(Thread thread, Throwable error) {
                errors.add(error.getMessage());
            }
        };
        Cancellation cancellation = new Cancellation();
        for (String name : List.of("a", "b")) {
            cancellation.add(() -> {
                throw new AssertionError(name);
            });
        }
        new Thread(group, () -> cancellation.order(false, new CancellationThreads())).start();
        eventually(() -> errors.size() == 2);
        assertEquals(Set.of("a", "b"), Set.copyOf(errors));
    }

    @Test
    void mastersEndAWorkerOnlyIfEveryAddressIsOne() throws Exception {
        worker.connection(new Connection(url + "/a," + url + "/b", "t", null));
        replies = path -> path.regionMatches(0, paths.get(0), 0, 2) ? MASTER : asIdleNode(path);
        worker.start();
        eventually(() -> paths.stream().anyMatch(path -> path.endsWith("apply")));
        worker.close();
        replies = path -> MASTER;
        assertThrows(Refused.class, worker::run);
    }

    @Test
    void aRefusalSaysIfAnEarlierAttemptMayHaveStartedTheJob() {
        replies = path -> paths.size() == 1
                ? new Reply(504, "<p>")
                : new Reply(409, "{\"detail\": \"paused\"}");
        Jobs jobs = new Jobs(connection);
        for (boolean isInDoubt : List.of(true, false)) {
            Refused refused = assertThrows(Refused.class, () -> jobs.start("j", Map.of()));
            assertEquals(409, refused.status());
            assertEquals(isInDoubt, refused.getMessage().contains("may have taken effect"));
        }
    }

    @Test
    void aResultSaysIfItIsIncomplete() throws Exception {
        for (String field : List.of("", ", \"results_incomplete\": true")) {
            replies = path -> new Reply(200, "{\"finished\": true" + field + "}");
            var result = new Jobs(connection).start("j", Map.of()).await(Duration.ofMinutes(1));
            assertEquals(!field.isEmpty(), result.resultsIncomplete());
        }
    }

    @Test
    void anUninterruptibleTimerKeepsItsIdempotencyKeyAndTheInterrupt() {
        Thread caller = Thread.currentThread();
        replies = path -> {
            if (paths.size() > 1) {
                return new Reply(200, "{\"items\": [{\"result\": \"created\"}]}");
            }
            caller.interrupt();
            return NONE;
        };
        caller.interrupt();
        assertTrue(new Timers("j", connection).uninterruptibly().set("k", Duration.ZERO, null));
        assertTrue(Thread.interrupted());
        assertEquals(1, Set.copyOf(keys).size());
    }
}
