internal import API
internal import HTTPService
internal import LogSink
internal import Vocabulary

/// The HTTP routes that serve run logs, by reading them from the nodes that hold them.
package struct LogRoutes: Sendable {
    private let proxy: LogProxy

    package init(_ proxy: LogProxy) {
        self.proxy = proxy
    }

    package var routes: [Route] {
        [
            Route(Endpoints.log, .role(.reader)) { .other(try await log($0)) },
            Route(Endpoints.searchLog, .role(.reader), search),
        ]
    }

    private func log(_ request: APIRequest<RunID, LogQuery, Nothing>) async throws -> HTTPResponse {
        let run = try await proxy.runWithLog(of: request.call)
        let options = LogReadOptions(request.query, of: request.call.request)
        let (remote, page) = try await proxy.locator.find(run)
        if let seen = options.seen, page.isComplete || remote.location == .abandoned,
            seen >= page.end
        {
            // An EventSource keeps reconnecting until it receives a 204 (HTML, 9.2.3).
            return HTTPResponse(status: 204)
        }
        let extent = LogExtent(page, isCopy: remote.location != .own)
        var response = HTTPResponse(status: 200, headers: Self.headers(remote, page, options))
        if options.isBytes, extent != nil {
            response.headers.append((name: "Accept-Ranges", value: "bytes"))
        }
        // If ranges do not apply, send the whole log (RFC 9110, 14.2).
        guard let range = options.range, let extent else {
            response.body = .stream(
                LogBody(
                    reader: remote,
                    run: run.id,
                    format: options.format,
                    streams: options.streams,
                    offset: options.offset,
                    limit: options.limit,
                    follows: options.follows
                )
            )
            return response
        }
        guard let bytes = range.bytes(end: extent.length, missing: 0..<0) else {
            response = Problems.logs.rangeBeyondLog(Int(extent.length)).response
            response.headers.append((name: "Content-Range", value: "bytes */\(extent.length)"))
            return response
        }
        // The length of a log that still grows is not known (RFC 9110, 14.4).
        let length = page.isComplete ? "\(extent.length)" : "*"
        response.status = 206
        let sent = "bytes \(bytes.lowerBound)-\(bytes.upperBound - 1)/\(length)"
        response.headers.append((name: "Content-Range", value: sent))
        let ranges = extent.offsets(of: bytes)
        response.body = .stream(LogBytes(reader: remote, run: run.id, ranges: ranges))
        return response
    }

    private static func headers(
        _ remote: RemoteLog,
        _ page: LogPage,
        _ options: LogReadOptions
    ) -> [(name: String, value: String)] {
        var headers = [
            (name: "Content-Type", value: options.format.contentType),
            (name: "Cache-Control", value: "no-store"),
            (name: "X-Accel-Buffering", value: "no"),
            (name: "Rota-Log-Node", value: remote.node.text),
            (name: "Rota-Log-Complete", value: "\(page.isComplete)"),
        ]
        if !page.missing.isEmpty {
            let (count, start) = (page.missing.count, page.missing.lowerBound)
            headers.append((name: "Rota-Log-Missing", value: "\(count) bytes from \(start)"))
        }
        if case .copy = remote.location { headers.append((name: "Rota-Log-Copy", value: "true")) }
        return headers
    }

    private func search(
        _ request: APIRequest<RunID, LogSearchQuery, Nothing>
    ) async throws -> LogHitsView {
        let run = try await proxy.runWithLog(of: request.call)
        let options = try LogSearchOptions(request.query)
        let remote = try await proxy.locator.find(run).log
        do throws(LogError) {
            return try await remote.search(run.id, options)
        } catch {
            throw LogLocator.problem(error, of: run, in: remote)
        }
    }
}
