package rota;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(2));
        if (authorityFile != null) {
            builder.sslContext(trusting(authorityFile));
        }
        client = builder.build();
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

    static Connection from(Map<String, String> variables) {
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

    HttpRequest.Builder post(int node, String path, Object body) {
        return HttpRequest.newBuilder(URI.create(urls.get(node) + "/v1/" + path))
                .header("Authorization", "Bearer " + currentToken())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JsonWriter.write(body)));
    }

    /** Throws {@link Refused} only for a node's own answer, and not for a proxy's. */
    <T> T send(HttpRequest.Builder builder, long timeoutMillis, Class<T> type)
            throws IOException, InterruptedException {
        HttpRequest request = builder.build();
        HttpResponse<String> response = exchange(request, timeoutMillis);
        int status = response.statusCode();
        String complaint;
        try {
            Object answer = Objects.requireNonNull(JsonReader.read(response.body()));
            if (status == 200) {
                return type.cast(Binding.bind(answer, type, "answer"));
            }
            complaint = ((Wire.Problem) Binding.bind(answer, Wire.Problem.class, "answer")).text();
        } catch (RuntimeException error) {
            throw failure(request, "HTTP " + status + ", but not from a Rota node", error);
        }
        throw new Refused(status, complaint);
    }

    private HttpResponse<String> exchange(HttpRequest request, long timeoutMillis)
            throws IOException, InterruptedException {
        // The request's own timeout would end with the headers. And sendAsync hands its answer to
        // the common pool, which handlers may keep busy.
        FutureTask<HttpResponse<String>> exchange =
                new FutureTask<>(() -> client.send(request, HttpResponse.BodyHandlers.ofString()));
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
