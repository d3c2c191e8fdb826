package rota;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * Sends a request, and closes the connection after an error status, so that the next request can
 * reach another node behind a balancer.
 *
 * <p>Java 17 can close neither one connection nor a client. But it drops a connection whose body
 * could not be delivered, so this subscriber fails once it has the error's text.
 */
final class Exchange implements HttpResponse.BodySubscriber<String> {
    record Response(int status, String body) {}

    private static final int ERROR_BYTES = 1 << 20;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CompletableFuture<String> body = new CompletableFuture<>();
    private volatile int errorStatus;

    private Exchange() {}

    /** Calls {@code onAccepted} as soon as the headers of a success have arrived. */
    static Response send(HttpClient client, HttpRequest request, Runnable onAccepted)
            throws IOException, InterruptedException {
        Exchange exchange = new Exchange();
        try {
            HttpResponse<String> response = client.send(request, head -> {
                if (head.statusCode() < 300) {
                    onAccepted.run();
                    return BodySubscribers.ofString(StandardCharsets.UTF_8);
                }
                exchange.errorStatus = head.statusCode();
                return exchange;
            });
            return new Response(response.statusCode(), response.body());
        } catch (IOException error) {
            if (exchange.errorStatus == 0) {
                throw error;
            }
            return new Response(exchange.errorStatus, exchange.text());
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        for (ByteBuffer buffer : buffers) {
            while (buffer.hasRemaining()) {
                bytes.write(buffer.get());
            }
        }
        if (!isPartOfProblem()) {
            throw new UncheckedIOException(new IOException("the connection is not to be reused"));
        }
    }

    @Override
    public void onError(Throwable error) {
        body.completeExceptionally(error);
    }

    @Override
    public void onComplete() {
        body.complete(text());
    }

    @Override
    public CompletionStage<String> getBody() {
        return body;
    }

    private boolean isPartOfProblem() {
        try {
            JsonReader.readExactly(text());
            return false;
        } catch (IllegalArgumentException incomplete) {
            return text().startsWith("{") && bytes.size() < ERROR_BYTES;
        }
    }

    private String text() {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
