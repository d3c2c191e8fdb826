package rota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class WorkerTest {
    private record Month(int pages) {}

    private record Dated(List<Date> dates) {}

    @Retention(RetentionPolicy.RUNTIME)
    private @interface JsonProperty {
        String value();
    }

    private record Order(@JsonProperty("order_id") String orderId) {}

    @Retention(RetentionPolicy.RUNTIME)
    private @interface JsonNaming {}

    @JsonNaming
    private record Remark(@JsonProperty("note") String note, String writtenBy) {}

    private interface Tidy {
        @RotaJob("tidy")
        void tidy(Run run);
    }

    abstract static class Base<T> {
        @RotaJob("inherited")
        public void inherited() {}

        @RotaJob("replaced")
        abstract void close(T month, Run run);
    }

    public static final class Billing extends Base<Month> implements Tidy {
        @Override
        @RotaJob(value = "close", job = "billing/close", due = "@daily", zone = "Asia/Tokyo",
                payload = "[1]", retries = 2, timeout = "1m",
                spec = "{\"overlap\": \"queue\", \"worker\": {\"deaf\": \"exit\"}}")
        void close(Month month, Run run) {
            if (month.pages() == 0) {
                throw new Skip("no pages");
            }
            run.set("month", month);
        }

        @Override
        public void tidy(Run run) {
            Run.current().orElseThrow().log("tidy " + run.payload());
        }

        @RotaJob(value = "later", timers = true)
        private CompletionStage<Void> later(Month month, Run run) {
            return CompletableFuture.runAsync(() -> close(month, run)).minimalCompletionStage();
        }
    }

    private final Worker worker = new Worker("billing").register(new Billing());

    private static void assertRefused(String words, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void findsEachMethodOnce() throws Exception {
        assertEquals(Set.of("close", "inherited", "later", "tidy"),
                worker.settings(null).handlers().keySet());
        assertEquals("tidy {}\n", worker.test("tidy", null).output());
        assertEquals(Optional.empty(), Run.current());
    }

    @Test
    void declaresWhatTheAnnotationsSay() {
        Object wanted = JsonReader.read("""
                [{"name": "billing/close", "spec": {"schedule": "@daily", "time_zone": "Asia/Tokyo",
                  "retries": 2, "timeout": "1m", "overlap": "queue",
                  "worker": {"handler": "close", "payload": [1], "deaf": "exit"}}},
                 {"name": "later", "spec": {"timers": {}, "worker": {"handler": "later"}}}]""");
        Object found = JsonReader.read(JsonWriter.write(worker.settings(null).jobs()));
        assertEquals(Set.copyOf((List<?>) wanted), Set.copyOf((List<?>) found));
    }

    @Test
    void aStageEndsItsRunAsAMethodWould() throws Exception {
        for (String name : List.of("close", "later")) {
            assertEquals(Map.of("month", "{\"pages\":3}"),
                    worker.test(name, Map.of("pages", 3)).results());
            assertThrows(Skip.class, () -> worker.test(name, new Month(0)));
        }
    }

    @Test
    void neitherFalseNorAMissingFutureIsASuccess() throws Exception {
        worker.register(new Object() {
            @RotaJob("pay")
            CompletionStage<Boolean> pay(Boolean isPaid) {
                return isPaid == null ? null : CompletableFuture.completedStage(isPaid);
            }
        }).test("pay", true);
        assertThrows(Failed.class, () -> worker.test("pay", false));
        assertThrows(Failed.class, () -> worker.test("pay", null));
    }

    @Test
    void aRefusedDeclarationNamesItsJob() {
        var problem = new Wire.Problem(
                null, "no", "Why", List.of(new Wire.Fault("#/items/1/spec/timeout")));
        List<Wire.Job> jobs = List.of(new Wire.Job("a", null, null), new Wire.Job("b", null, null));
        assertEquals("job b, spec/timeout: no. Why",
                Declaration.naming(jobs, new Refused(422, problem.text())).getMessage());
    }

    @Test
    void aRenamedFieldIsNeverSilentlyNull() throws Exception {
        worker.on("order", run -> run.set("id", run.payload(Order.class).orderId()));
        Failed failed =
                assertThrows(Failed.class, () -> worker.test("order", Map.of("order_id", "77")));
        assertTrue(failed.getMessage().matches("payload.orderId is missing.*Worker.mapper.*"));
        assertEquals(Map.of("id", "77"), worker.test("order", new Order("77")).results());
        assertEquals(Map.of("id", "null"), worker.test("order", new Order(null)).results());
    }

    @Test
    void anUnknownFieldIsNotTakenForARenamedOne() throws Exception {
        worker.on("order", run -> run.payload(Order.class)).test("order", Map.of("extra", 1));
        worker.on("remark", run -> run.payload(Remark.class)).test("remark", Map.of("extra", 1));
        assertThrows(Failed.class, () -> worker.test("remark", Map.of("written_by", "li")));
    }

    @Test
    void aFormerNameBelongsToOneHandler() {
        assertRefused("two handlers are called old", () -> worker.register(new Object() {
            @RotaJob(value = "a", due = "-", formerly = "old")
            void first() {}

            @RotaJob(value = "b", due = "-", formerly = "old")
            void second() {}
        }));
    }

    @Test
    void hooksAreClosedInReverseAndOneThatFailsPreventsTheHandler() throws Exception {
        List<String> calls = new ArrayList<>();
        worker.on("noted", run -> calls.add("handler"));
        for (String name : List.of("a", "b")) {
            worker.listen(new Listener() {
                @Override
                public AutoCloseable around(Run run) throws IOException {
                    if (run.payload().containsKey(name)) {
                        throw new IOException("on purpose");
                    }
                    calls.add(name);
                    return () -> calls.add("/" + name);
                }
            });
        }
        worker.test("noted", null);
        assertThrows(IOException.class, () -> worker.test("noted", Map.of("b", 1)));
        assertEquals(List.of("a", "b", "handler", "/b", "/a", "a", "/a"), calls);
    }

    @Test
    void aWrongPayloadIsNotTriedAgain() {
        Failed failed = assertThrows(Failed.class, () -> worker.test("close", null));
        assertEquals("payload.pages is missing", failed.getMessage());
        assertEquals(-1, failed.retryMillis());
        assertTrue(new End(Wire.State.failed, "", failed).isPayloadUnreadable());
    }

    @Test
    void listenersHearEachEndThoughOneFails() throws Exception {
        List<Object> heard = new ArrayList<>();
        IOException full = new IOException("disk full");
        worker.on("broken", run -> {
            throw full;
        }).listen(new Listener() {
            @Override
            public void succeeded(Run run) {
                throw new AssertionError("on purpose");
            }
        }).listen(new Listener() {
            @Override
            public void succeeded(Run run) {
                heard.add(run.job());
            }

            @Override
            public void skipped(Run run, String reason) {
                heard.add(reason);
            }

            @Override
            public void failed(Run run, Throwable error) {
                heard.add(error);
                heard.add(run.output().contains("\tat rota.WorkerTest"));
            }
        });
        worker.test("tidy", null);
        assertThrows(Skip.class, () -> worker.test("close", new Month(0)));
        assertSame(full, assertThrows(IOException.class, () -> worker.test("broken", null)));
        assertEquals(List.of("tidy", "no pages", full, true), heard);
    }

    @Test
    void refusesAtOnceWhatWouldFailAtNight() {
        assertRefused("has no method", () -> worker.register("text"));
        assertRefused("small letters", () -> worker.test("tidy", null).set("rowCount", 1));
        assertRefused("two handlers", () -> worker.register(new Billing()));
        assertRefused("[close, inherited, later, tidy]", () -> worker.test("closed", null));
        Map<String, Object> beans = Map.of(
                ".pay: nothing would look at its boolean", new Object() {
                    @RotaJob("a")
                    boolean pay() {
                        return false;
                    }
                },
                "one payload", new Object() {
                    @RotaJob("a")
                    void pay(String who, int sum) {}
                },
                "java.util.Date cannot be", new Object() {
                    @RotaJob("a")
                    void pay(Dated dated) {}
                },
                "call runBlocking", new Object() {
                    @RotaJob("a")
                    Object pay(Month month, kotlin.coroutines.Continuation<Object> rest) {
                        return null;
                    }
                },
                "not known at run time", new Object() {
                    @RotaJob("a")
                    <T> void pay(List<T> items) {}
                },
                "declares none", new Object() {
                    @RotaJob(value = "a", retries = 3)
                    void pay() {}
                },
                "in payload, JSON needs \" at character 2", new Object() {
                    @RotaJob(value = "a", due = "@daily", payload = "{a: 1}")
                    void pay() {}
                });
        beans.forEach((words, bean) -> assertRefused(words, () -> worker.register(bean)));
    }

    @Test
    void readsItsTokenFileAgain(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "one");
        var connection = Connection.from(Map.of("ROTA_TOKEN_FILE", file.toString()));
        for (String saved : List.of("two", "")) {
            Files.writeString(file, saved);
            var headers = connection.post(0, "x", null).build().headers();
            assertEquals(List.of("Bearer two"), headers.allValues("Authorization"));
        }
    }

    @Test
    void readsItsEnvironmentAsPeopleSaveIt(@TempDir Path folder) throws IOException {
        String file = Files.writeString(folder.resolve("token"), "\uFEFFsecret\r\n").toString();
        var request = Connection
                .from(Map.of("ROTA_TOKEN_FILE", file, "ROTA_URL", "http://a:1, https://b/rota/"))
                .post(1, "x", null)
                .build();
        assertEquals("https://b/rota/v1/x", request.uri().toString());
        assertEquals(List.of("Bearer secret"), request.headers().allValues("Authorization"));
        assertRefused("rota token create", () -> Connection.from(Map.of()));
        assertRefused("ROTA_URL has \"a:1\"", () -> new Connection("a:1", "t", null));
        assertRefused("is no certificate", () -> new Connection("https://a", "t", Path.of(file)));
    }
}
