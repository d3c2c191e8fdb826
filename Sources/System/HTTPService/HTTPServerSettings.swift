// A server's listening address and its limits on clients.

internal import Glibc

/// The settings of one server.
package struct HTTPServerSettings: Equatable, Sendable {
    /// A numeric address or a host name; `::` and `0.0.0.0` mean every address of their kind.
    package var address = "127.0.0.1"
    /// The port to listen on, or 0 for any free port.
    package var port = 0
    /// The maximum size of a request body in bytes; a larger one gets a 413.
    package var maximumBody = 4 << 20
    /// The maximum size of the request line and headers in bytes; larger ones get a 431.
    package var maximumHeader = 32 << 10
    /// The connection limit: 4,096, or three quarters of `ulimit -n` if that is less.
    ///
    /// Near the limit, idle connections are closed. If none is idle, new ones wait in the kernel's
    /// queue.
    package var maximumConnections = min(4_096, max(16, sysconf(Int32(_SC_OPEN_MAX)) / 4 * 3))
    /// How long an idle connection stays open; one whose request is being handled is not idle.
    package var idleTimeout = Duration.seconds(60)
    /// How long ``HTTPServer/stop()`` waits for requests in progress.
    package var stopGrace = Duration.seconds(2)

    package init(address: String = "127.0.0.1", port: Int = 0) {
        self.address = address
        self.port = port
    }

    /// Everything wrong with these settings, as sentences.
    package var errors: [String] {
        var errors: [String] = []
        func require(_ isMet: Bool, _ sentence: String) {
            if !isMet { errors.append(sentence) }
        }
        require(
            (0...65_535).contains(port),
            "port \(port) is outside 0–65535; write one in that range, or 0 for any free one"
        )
        require(
            (0...(1 << 30)).contains(maximumBody),
            "a body limit of \(maximumBody) bytes is outside 0–1 GiB"
        )
        require(
            ((1 << 10)...(1 << 20)).contains(maximumHeader),
            "a header limit of \(maximumHeader) bytes is outside 1 KiB–1 MiB"
        )
        require(
            (1...100_000).contains(maximumConnections),
            "a connection limit of \(maximumConnections) is outside 1–100000"
        )
        require(
            idleTimeout >= .seconds(1) && idleTimeout <= .seconds(86_400),
            "an idle timeout of \(idleTimeout) is outside 1 s–1 d"
        )
        require(
            stopGrace >= .zero && stopGrace <= .seconds(60),
            "a shutdown grace period of \(stopGrace) is outside 0–60 s"
        )
        return errors
    }
}
