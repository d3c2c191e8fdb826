package rota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One address, behind which each connection reaches another node. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConnectionTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private static String response(int status, String body) {
        return "HTTP/1.1 " + status + " X\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Accepts the next connection only when the client has closed the one before. */
    private void serve(ServerSocket server, String response) {
        try (Socket socket = server.accept()) {
            var reader = new BufferedReader(new InputStreamReader(socket.getInputStream()));
            while (reader.readLine() != null) {
                Map<String, String> headers = new HashMap<>();
                for (String line = reader.readLine(); !line.isEmpty(); line = reader.readLine()) {
                    headers.put(line.split(": ")[0], line.split(": ")[1]);
                }
                StringBuilder body = new StringBuilder();
                while (body.length() < Integer.parseInt(headers.get("Content-Length"))) {
                    body.append((char) reader.read());
                }
                requests.add(headers.get("Idempotency-Key") + body);
                socket.getOutputStream().write(response.getBytes());
            }
        } catch (IOException reset) {
            // The client has closed it with unread bytes.
        }
    }

    @Test
    void aStartIsRepeatedUnchangedOnANewConnectionAfterEachRefusal() throws Exception {
        List<String> nodes = List.of(
                response(503, "{\"detail\": \"" + "drained ".repeat(9_000) + "\"}"),
                response(429, "{\"detail\": \"full\"}"),
                response(404, "{\"detail\": \"old\", \"code\": \"workers-ask-nodes\"}"),
                "HTTP/1.1 502 X\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n<p>\r\n0\r\n\r\n",
                response(202, "{\"job\": \"j\", \"state\": \"waiting\", \"finished\": false}"));
        try (var server = new ServerSocket(0, 9, InetAddress.getByName("127.0.0.1"))) {
            WorkLoop.daemon("nodes", () -> nodes.forEach(node -> serve(server, node))).start();
            var connection = new Connection("http://127.0.0.1:" + server.getLocalPort(), "t", null);
            Jobs.Started started = new Jobs(connection).start("j", Map.of("month", "12"));
            assertEquals(List.of(5, 1), List.of(requests.size(), Set.copyOf(requests).size()));
            var late = assertThrows(TimeoutException.class, () -> started.await(Duration.ZERO));
            assertTrue(late.getMessage().contains("rota why j"), late.getMessage());
        }
    }
}
