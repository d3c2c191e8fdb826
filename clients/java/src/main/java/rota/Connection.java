package rota;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;

/** Where the nodes are, and the application's token; any thread may use it. */
public final class Connection {
    private static final Executor SENDERS =
            Executors.newCachedThreadPool(work -> WorkLoop.daemon("http", work));
    /** For so long, every connection of this process tries a node that has failed only last. */
    private static final long AVOID_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** By address, the {@code System.nanoTime} of its last failure. */
    private static final Map<String, Long> FAILED_AT = new ConcurrentHashMap<>();
    private static Connection ofEnvironment;

    private final List<String> urls;
    private final Path tokenFile;
    private volatile String token;
    private final HttpClient client;
    /** Where this connection begins in the list, so that applications spread over the nodes. */
    private final int offset = ThreadLocalRandom.current().nextInt(1 << 16);

    /**
     * Connects only when it is used.
     *
     * @param urls a node, or several with commas between
     * @param token from {@code rota token create --role worker --app APP}
     * @param authorityFile the cluster's certificate authority as PEM; null trusts the JVM's
     * @throws IllegalArgumentException if one of them is malformed or cannot be read
     */
    public Connection(String urls, String token, Path authorityFile) {
        this(urls, token, null, authorityFile);
    }

    private Connection(String urls, String token, Path tokenFile, Path authorityFile) {
        this.tokenFile = tokenFile;
        this.urls = Arrays.stream(urls.split(",", -1)).map(Connection::checked).toList();
        if (!adopt(Objects.toString(token, ""))) {
            throw new IllegalArgumentException(
                    "set ROTA_TOKEN to a token: rota token create --role worker --app APP");
        }
        HttpClient.Builder builder = clientBuilder();
        if (authorityFile != null) {
            builder.sslContext(trusting(authorityFile));
        }
        client = builder.build();
    }

    /** A copy that shares no socket with the original. */
    Connection(Connection original) {
        urls = original.urls;
        tokenFile = original.tokenFile;
        token = original.token;
        client = clientBuilder().sslContext(original.client.sslContext()).build();
    }

    private static HttpClient.Builder clientBuilder() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(2));
    }

    /**
     * {@return the one that the environment describes} It reads {@code ROTA_URL}, {@code
     * ROTA_TOKEN} or {@code ROTA_TOKEN_FILE}, and {@code ROTA_AUTHORITY_FILE}.
     *
     * @throws IllegalArgumentException if there is no token, or a file cannot be read
     */
    public static synchronized Connection fromEnvironment() {
        if (ofEnvironment == null) {
            ofEnvironment = from(System.getenv());
        }
        return ofEnvironment;
    }

    /**
     * {@return one whose settings come from elsewhere than the environment}
     *
     * @param variables named as for {@link #fromEnvironment}
     */
    public static Connection from(Map<String, String> variables) {
        String token = variables.getOrDefault("ROTA_TOKEN", "");
        String tokenFile = variables.getOrDefault("ROTA_TOKEN_FILE", "");
        String authorityFile = variables.getOrDefault("ROTA_AUTHORITY_FILE", "");
        Path source = token.isEmpty() && !tokenFile.isEmpty() ? Path.of(tokenFile) : null;
        try {
            if (source != null) {
                token = Files.readString(source);
            }
        } catch (IOException error) {
            throw new IllegalArgumentException("ROTA_TOKEN_FILE cannot be read: " + error, error);
        }
        return new Connection(variables.getOrDefault("ROTA_URL", "http://127.0.0.1:8471"), token,
                source, authorityFile.isEmpty() ? null : Path.of(authorityFile));
    }

    /** Takes {@code text} as the token if it is one, and returns whether it is. */
    private boolean adopt(String text) {
        String stripped = text.replace("\uFEFF", "").strip();
        boolean isToken = stripped.matches("[!-~]+");
        if (isToken) {
            token = stripped;
        }
        return isToken;
    }

    private String currentToken() {
        if (tokenFile != null) {
            try {
                adopt(Files.readString(tokenFile));
            } catch (IOException ignored) {
                // The file is being replaced, so the last token is used.
            }
        }
        return token;
    }

    static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    int nodeCount() {
        return urls.size();
    }

    /** The nodes that have not failed lately, and then the others, the oldest failure first. */
    List<Integer> order() {
        long now = System.nanoTime();
        Map<String, Long> failures = Map.copyOf(FAILED_AT);
        return IntStream.range(0, urls.size())
                .mapToObj(step -> (offset + step) % urls.size())
                .sorted(Comparator.comparingLong(node -> Math.max(-AVOID_NANOS,
                        failures.getOrDefault(urls.get(node), now - AVOID_NANOS) - now)))
                .toList();
    }

    void recordFailure(int node) {
        FAILED_AT.put(urls.get(node), System.nanoTime());
    }

    /**
     * Repeats a request with the same key and bytes until a node decides on it. One address may be
     * a balancer, so there are more attempts than addresses. An interrupt stays set. Without a body
     * it is a GET.
     */
    <T> T change(String path, Object body, Map<String, String> headers, Class<T> type, String doubt,
            boolean isInterruptible) {
        Verbatim json = body == null ? null : new Verbatim(JsonWriter.write(body));
        Map<String, String> keyed = new HashMap<>(headers);
        keyed.put("Idempotency-Key", UUID.randomUUID().toString());
        Deadline patience = Deadline.in(20_000);
        IOException trouble = null;
        Refused refusal = null;
        IOException unanswered = null;
        boolean isInterrupted = false;
        List<Integer> order = order();
        try {
            for (int attempt = 0; attempt < urls.size()
                    || attempt < urls.size() + 5 && !patience.hasPassed(); attempt++) {
                try {
                    Thread.sleep(attempt < urls.size() ? 0 : 100);
                    return ask(order.get(attempt % urls.size()), path, json, keyed, 10_000, type);
                } catch (Refused refused) {
                    if (!refused.isAboutNode()) {
                        throw unanswered == null || body == null
                                ? refused
                                : refused.after(unanswered);
                    } else if (refused.status() >= 500) {
                        unanswered = trouble = new IOException(refused.getMessage(), refused);
                    }
                    refusal = refused;
                } catch (IOException error) {
                    trouble = error;
                    unanswered = error.getCause() instanceof ConnectException ? unanswered : error;
                } catch (InterruptedException interrupt) {
                    isInterrupted = true;
                    unanswered = trouble = new InterruptedIOException("The thread was interrupted");
                    if (isInterruptible) {
                        break;
                    }
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        throw trouble == null
                ? refusal
                : new UncheckedIOException(doubt + " " + trouble.getMessage(), trouble);
    }

    /**
     * Repeats a request, with growing pauses, until {@code pending} has nothing to say of the answer
     * and returns null. A timer that does not exist may still be in its outbox.
     */
    <T> T poll(String path, Object body, Class<T> type, Duration timeout,
            Function<T, String> pending, String subject, String command)
            throws InterruptedException, TimeoutException {
        long began = System.nanoTime();
        long limit = Math.max(0, TimeUnit.MILLISECONDS.convert(timeout));
        long left = limit;
        for (long pause = 50; ; pause = Math.min(2 * pause, 1_000)) {
            String last;
            try {
                T answer = ask(order().get(0), path, body, Map.of(),
                        Math.max(1_000, Math.min(left, 5_000)), type);
                last = pending.apply(answer);
                if (last == null) {
                    return answer;
                }
            } catch (IOException | Refused error) {
                if (error instanceof Refused refused && !refused.isAboutNode()
                        && !refused.isNoSuchTimer()) {
                    throw refused;
                }
                last = error.getMessage();
            }
            left = limit - (System.nanoTime() - began) / 1_000_000;
            if (left <= 0) {
                throw new TimeoutException(subject + " has no result after " + limit + " ms ("
                        + last + "); see: " + command);
            }
            Thread.sleep(Math.min(pause, left));
        }
    }

    private <T> T ask(int node, String path, Object body, Map<String, String> headers,
            long timeoutMillis, Class<T> type) throws IOException, InterruptedException {
        HttpRequest.Builder request = post(node, path, body);
        headers.forEach(request::header);
        try {
            T answer = send(request, timeoutMillis, type, () -> {});
            FAILED_AT.remove(urls.get(node));
            return answer;
        } catch (IOException | Refused error) {
            if (!(error instanceof Refused refused) || refused.isAboutNode()) {
                recordFailure(node);
            }
            throw error;
        }
    }

    HttpRequest.Builder post(int node, String path, Object body) {
        return HttpRequest.newBuilder(URI.create(urls.get(node) + "/v1/" + path))
                .header("Authorization", "Bearer " + currentToken())
                .header("Content-Type", "application/json")
                .method(body == null ? "GET" : "POST", body == null
                        ? HttpRequest.BodyPublishers.noBody()
                        : HttpRequest.BodyPublishers.ofString(JsonWriter.write(body)));
    }

    /** Throws {@link Refused} only for a node's own answer, and not for a proxy's. */
    <T> T send(HttpRequest.Builder builder, long timeoutMillis, Class<T> type, Runnable onAccepted)
            throws IOException, InterruptedException {
        HttpRequest request = builder.build();
        Exchange.Response response = exchange(request, timeoutMillis, onAccepted);
        int status = response.status();
        Refused refusal;
        try {
            Object answer = Objects.requireNonNull(JsonReader.read(response.body()));
            if (status == 200 || status == 202) {
                return type.cast(Binding.bind(answer, type, "answer"));
            }
            var problem = (Wire.Problem) Binding.bind(answer, Wire.Problem.class, "answer");
            refusal = new Refused(status, problem.code(), problem.text());
        } catch (RuntimeException error) {
            throw failure(request, "HTTP " + status + ", but not from a Rota node", error);
        }
        throw refusal;
    }

    private Exchange.Response exchange(HttpRequest request, long timeoutMillis, Runnable onAccepted)
            throws IOException, InterruptedException {
        // The request's own timeout would end with the headers. And sendAsync hands its answer to
        // the common pool, which handlers may keep busy.
        FutureTask<Exchange.Response> exchange =
                new FutureTask<>(() -> Exchange.send(client, request, onAccepted));
        SENDERS.execute(exchange);
        try {
            return exchange.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException error) {
            throw failure(request, "no answer within " + timeoutMillis + " ms", error);
        } catch (ExecutionException wrapper) {
            Throwable error = wrapper.getCause();
            throw failure(request, inWords(error), error);
        } finally {
            exchange.cancel(true);
        }
    }

    private static String inWords(Throwable error) {
        if (error instanceof ConnectException) {
            return "cannot connect";
        } else if (error instanceof SSLHandshakeException) {
            return error + "; check ROTA_AUTHORITY_FILE";
        }
        return "the connection broke (" + error.getMessage()
                + "); if it always does, check http or https in ROTA_URL";
    }

    private static IOException failure(HttpRequest request, String words, Throwable cause) {
        return new IOException(request.uri().getAuthority() + ": " + words, cause);
    }

    private static String checked(String text) {
        String url = text.strip().replaceAll("/+$", "");
        if (!url.matches("https?://[^\\s?#]+") || URI.create(url).getHost() == null) {
            throw new IllegalArgumentException(
                    "ROTA_URL has \"" + url + "\"; write a node such as https://node1:8471");
        }
        return url;
    }

    private static SSLContext trusting(Path file) {
        try (InputStream stream = Files.newInputStream(file)) {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate found :
                    CertificateFactory.getInstance("X.509").generateCertificates(stream)) {
                authorities.setCertificateEntry("authority-" + authorities.size(), found);
            }
            if (authorities.size() == 0) {
                throw new IOException("it is empty");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException error) {
            throw new IllegalArgumentException(
                    file + " is no certificate; name the cluster's authority.pem: " + error, error);
        }
    }
}
