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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;

/** Where the nodes are, and the application's token; any thread may use it. */
public final class Connection {
    private static final Executor SENDERS =
            Executors.newCachedThreadPool(work -> WorkLoop.daemon("http", work));
    private static Connection ofEnvironment;

    private final List<String> urls;
    private final Path tokenFile;
    private volatile String token;
    private final HttpClient client;
    /** Where the next {@link #change} or {@link #ask} goes first. */
    private final AtomicInteger preferred = new AtomicInteger();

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
        preferred.set(randomNode());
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

    int randomNode() {
        return ThreadLocalRandom.current().nextInt(urls.size());
    }

    /**
     * Repeats a request with the same key and bytes until a node decides on it. One address may be
     * a balancer, so there are more attempts than addresses. An interrupt stays set.
     */
    <T> T change(String path, Object body, Map<String, String> headers, Class<T> type, String doubt,
            boolean isInterruptible) {
        Verbatim json = new Verbatim(JsonWriter.write(body));
        Map<String, String> keyed = new HashMap<>(headers);
        keyed.put("Idempotency-Key", UUID.randomUUID().toString());
        Deadline patience = Deadline.in(20_000);
        IOException trouble = null;
        Refused refusal = null;
        IOException unanswered = null;
        boolean isInterrupted = false;
        int first = preferred.get();
        try {
            for (int attempt = 0; attempt < urls.size()
                    || attempt < urls.size() + 5 && !patience.hasPassed(); attempt++) {
                try {
                    Thread.sleep(attempt < urls.size() ? 0 : 100);
                    return ask((first + attempt) % urls.size(), path, json, keyed, 10_000, type);
                } catch (Refused refused) {
                    if (!refused.isAboutNode()) {
                        throw unanswered == null ? refused : refused.after(unanswered);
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

    /** Makes one attempt; after a failure, the next call goes to the next address. */
    <T> T ask(String path, Object body, long timeoutMillis, Class<T> type)
            throws IOException, InterruptedException {
        return ask(preferred.get(), path, body, Map.of(), timeoutMillis, type);
    }

    private <T> T ask(int node, String path, Object body, Map<String, String> headers,
            long timeoutMillis, Class<T> type) throws IOException, InterruptedException {
        HttpRequest.Builder request = post(node, path, body);
        headers.forEach(request::header);
        try {
            return send(request, timeoutMillis, type, () -> {});
        } catch (IOException | Refused error) {
            preferred.compareAndSet(node, (node + 1) % urls.size());
            throw error;
        }
    }

    HttpRequest.Builder post(int node, String path, Object body) {
        return HttpRequest.newBuilder(URI.create(urls.get(node) + "/v1/" + path))
                .header("Authorization", "Bearer " + currentToken())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JsonWriter.write(body)));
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
