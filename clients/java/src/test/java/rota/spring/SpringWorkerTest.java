package rota.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;
import rota.Connection;
import rota.Listener;
import rota.RotaJob;
import rota.Run;
import rota.Worker;

@Timeout(60)
class SpringWorkerTest {
    record Month(int pages) {}

    static class Ledger implements Consumer<Month> {
        @Override
        @RotaJob(value = "close", due = "${close.due}")
        public void accept(Month month) {
            Run.current().orElseThrow().log("closing " + month.pages());
        }
    }

    static class Hidden {
        @RotaJob("close")
        private void close() {}
    }

    static class Final {
        @RotaJob("close")
        public final void close() {}
    }

    static class Detached {
        @Async
        @RotaJob("close")
        public void close() {}
    }

    class Slow implements DisposableBean, Listener {
        @RotaJob("slow")
        void work() throws InterruptedException {
            began.countDown();
            leaving.await();
        }

        @Override
        public void succeeded(Run run) {
            events.add("heard");
        }

        @Override
        public void destroy() {
            events.add("destroyed");
        }
    }

    private static final String OFFER = """
            {"run": "r", "fence": 1, "job": "slow", "handler": "slow", "attempt": 1}""";

    private final GenericApplicationContext context = new GenericApplicationContext();
    private final Worker worker = new Worker("billing");
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CountDownLatch began = new CountDownLatch(1);
    private volatile CountDownLatch leaving = new CountDownLatch(1);
    private final AtomicBoolean hasOffer = new AtomicBoolean();
    private final CompletableFuture<String> declared = new CompletableFuture<>();
    private volatile int status = 200;
    private HttpServer node;

    @BeforeEach
    void startNode() throws IOException {
        node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/", this::answer);
        node.start();
        String url = "http://127.0.0.1:" + node.getAddress().getPort();
        define("rota", SpringWorker.class, worker.connection(new Connection(url, "t", null)));
        context.getEnvironment().getPropertySources()
                .addFirst(new MapPropertySource("own", Map.of("close.due", "@monthly")));
    }

    @AfterEach
    void stopNode() {
        context.close();
        node.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        boolean isEnd = request.contains("succeeded");
        String answer = """
                {"beat_ms": 50, "lease_ms": 600000, "runs": {"r": {"go": %s}}, "detail": "No."}"""
                .formatted(!isEnd);
        if (isEnd) {
            events.add("reported");
        } else if (request.contains("\"leaving\":true")) {
            leaving.countDown();
        } else if (request.contains("items")) {
            declared.complete(request);
        } else if (request.contains("wait_ms")) {
            answer = "{\"runs\": [" + (hasOffer.getAndSet(false) ? OFFER : "") + "]}";
        }
        exchange.sendResponseHeaders(status, answer.length());
        exchange.getResponseBody().write(answer.getBytes(UTF_8));
        exchange.close();
    }

    private RootBeanDefinition define(String name, Class<?> type, Object... arguments) {
        RootBeanDefinition definition = new RootBeanDefinition(type);
        for (Object argument : arguments) {
            definition.getConstructorArgumentValues().addGenericArgumentValue(argument);
        }
        context.registerBeanDefinition(name, definition);
        return definition;
    }

    /** With advice around its methods, as a transaction would be. */
    private RootBeanDefinition defineAdvised(Class<?> type, boolean isSubclass) {
        MethodInterceptor advice = call -> {
            Object result = call.proceed();
            Run.current().ifPresent(run -> run.log("commit"));
            return result;
        };
        context.getBeanFactory().registerSingleton("advice", advice);
        define("proxies", BeanNameAutoProxyCreator.class).getPropertyValues()
                .add("beanNames", "advised")
                .add("interceptorNames", "advice")
                .add("proxyTargetClass", isSubclass);
        return define("advised", type);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void callsTheProxyOfEveryKindOfBean(boolean isSubclass, boolean isLazy) throws Exception {
        defineAdvised(Ledger.class, isSubclass).setLazyInit(isLazy);
        context.getBeanDefinition("rota").setLazyInit(isLazy);
        context.refresh();
        assertEquals("closing 3\ncommit\n", worker.test("close", new Month(3)).output());
        assertTrue(declared.get().contains("\"schedule\":\"@monthly\""), declared.get());
    }

    @ParameterizedTest
    @ValueSource(classes = {Hidden.class, Final.class, Detached.class})
    void refusesAMethodThatItsProxyWouldSpoil(Class<?> type) {
        defineAdvised(type, true);
        String message = assertThrows(IllegalStateException.class, context::refresh).getMessage();
        assertTrue(message.contains(type.getSimpleName()), message);
    }

    @Test
    void handlersEndBeforeTheirBeans() throws Exception {
        define("slow", Slow.class, this);
        context.refresh();
        context.stop();
        assertFalse(worker.isRunning());
        leaving = new CountDownLatch(1);
        hasOffer.set(true);
        context.start();
        began.await();
        context.close();
        assertEquals("destroyed", events.get(events.size() - 1));
        assertTrue(events.containsAll(List.of("heard", "reported")), events.toString());
    }

    @Test
    void aRefusedTokenFailsTheContext() {
        status = 403;
        Exception failure = assertThrows(RuntimeException.class, context::refresh);
        assertEquals("No.", failure.getCause().getMessage());
        assertFalse(worker.isRunning());
    }
}
