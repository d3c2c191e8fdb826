internal import Vocabulary

/// Writes a line to standard error before each request and one after it, for `--verbose`.
///
/// Headers and bodies are never shown: they hold tokens and secrets.
struct TracingTransport: APITransport {
    let system: CommandEnvironment

    func send(_ call: APICall) async throws(APITransportError) -> ClientResponse {
        try await trace(call) { () async throws(APITransportError) in
            try await system.transport.send(call)
        }
    }

    func stream(
        _ call: APICall,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(APITransportError) -> ClientResponse {
        try await trace(call) { () async throws(APITransportError) in
            try await system.transport.stream(call, receive: receive)
        }
    }

    private func trace(
        _ call: APICall,
        _ request: () async throws(APITransportError) -> ClientResponse
    ) async throws(APITransportError) -> ClientResponse {
        write("> \(call.method) \(call.url.withoutCredentials)")
        let began = system.clock.monotonic
        var outcome = ""
        defer {
            write("< \(outcome) (\(began.duration(to: system.clock.monotonic).milliseconds) ms)")
        }
        do throws(APITransportError) {
            let response = try await request()
            let revision = response.header("Rota-Revision").map { ", revision \($0)" } ?? ""
            outcome = "HTTP \(response.status)\(revision)"
            return response
        } catch {
            outcome = "no response: \(error.reason)"
            throw error
        }
    }

    private func write(_ line: String) {
        system.printError(line.sanitized + "\n")
    }
}
