internal import Glibc

/// A server's listening address and its limits on clients.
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
    /// Near the limit, idle connections are closed; without any, new ones queue in the kernel.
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
        func require<T>(_ name: String, _ value: T, in range: ClosedRange<T>, _ limits: String) {
            if !range.contains(value) { errors.append("\(name) is outside \(limits)") }
        }
        let ports = "0–65535; write one in that range, or 0 for any free one"
        let (body, header, count) = (maximumBody, maximumHeader, maximumConnections)
        let (idle, grace) = (idleTimeout, stopGrace)
        require("port \(port)", port, in: 0...65_535, ports)
        require("a body limit of \(body) bytes", body, in: 0...1 << 30, "0–1 GiB")
        require("a header limit of \(header) bytes", header, in: 1_024...1 << 20, "1 KiB–1 MiB")
        require("a connection limit of \(count)", count, in: 1...100_000, "1–100000")
        require("an idle timeout of \(idle)", idle, in: .seconds(1) ... .seconds(86_400), "1 s–1 d")
        require("a shutdown grace period of \(grace)", grace, in: .zero ... .seconds(60), "0–60 s")
        return errors
    }
}
