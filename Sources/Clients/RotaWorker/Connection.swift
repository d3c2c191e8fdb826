internal import Foundation
internal import HTTPClient
internal import Synchronization

/// The HTTP client with which a worker calls Rota's nodes: their addresses, and the token.
public struct Connection: Sendable {
    /// How long after a node's failure all connections of this process try it last.
    private static let avoidance = Duration.seconds(300)
    private static let failures = Mutex<[String: ContinuousClock.Instant]>([:])
    /// The attempts of a change after it has tried each address once.
    private static let extraAttempts = 4
    private static let requestTimeout = Duration.seconds(10)

    /// The nodes' addresses, beginning at a random one so that applications spread over them.
    let urls: [String]
    private let givenToken: String?
    private let tokenFile: TokenFile?
    /// Why `ROTA_TOKEN_FILE` could not be read.
    let tokenError: String?
    private let authorityFile: String?
    private let pool = Pool()

    /// Creates a connection, taking omitted arguments from the environment.
    ///
    /// - Parameters:
    ///   - url: Node URLs, separated by commas; `ROTA_URL` by default.
    ///   - token: By default `ROTA_TOKEN`, or the file `ROTA_TOKEN_FILE`, reread for each request.
    ///   - authorityFile: The cluster's certificate authority; `ROTA_AUTHORITY_FILE` by default.
    public init(url: String? = nil, token: String? = nil, authorityFile: String? = nil) {
        let environment = ProcessInfo.processInfo.environment
        let text = url ?? environment["ROTA_URL"] ?? "http://127.0.0.1:8471"
        let listed = text.split(separator: ",").map { $0.trimmingCharacters(in: ["/", " "]) }
        let first = listed.indices.randomElement() ?? 0
        urls = Array(listed[first...] + listed[..<first])
        let token = token ?? environment["ROTA_TOKEN"]
        givenToken = token?.trimmingCharacters(in: .whitespacesAndNewlines)
        tokenFile = environment["ROTA_TOKEN_FILE"].map(TokenFile.init)
        tokenError = tokenFile?.read().error
        self.authorityFile = authorityFile ?? environment["ROTA_AUTHORITY_FILE"]
    }

    var token: String { givenToken ?? tokenFile?.read().token ?? "" }

    /// The nodes that have not failed lately, and then the others, the oldest failure first.
    private var preferredURLs: [String] {
        let failures = Self.failures.withLock { $0 }
        let forgotten = ContinuousClock.now - Self.avoidance
        func lastFailure(_ url: String) -> ContinuousClock.Instant {
            max(failures[url] ?? forgotten, forgotten)
        }
        return urls.sorted { lastFailure($0) < lastFailure($1) }
    }

    /// An error response from a node.
    struct ErrorResponse: Error, CustomStringConvertible {
        let status: Int
        let code: String?
        let description: String

        /// Whether another node, or a later attempt, may accept the request.
        ///
        /// `isFromMaster` counts because a node before 0.4.0 refuses starts with a master's code.
        var isTransient: Bool { status == 429 || status >= 500 || isFromMaster }

        var isFromMaster: Bool { code == "workers-ask-nodes" }
        var isNoSuchTimer: Bool { code == "no-such-timer" }
    }

    /// The open connections, which all copies of a ``Connection`` share.
    private final class Pool: Sendable {
        let client = Mutex(HTTPClient())
    }

    /// Sends a change to the nodes in turn, under one idempotency key, until one decides it.
    ///
    /// One address may lead to several nodes, so there are more attempts than addresses. If all
    /// fail, the error begins with `doubt`, which says what is unknown. Without a body it is a GET.
    func change(
        _ body: [String: JSON]?,
        at path: String,
        headers: [(name: String, value: String)] = [],
        doubt: String
    ) async throws -> JSON {
        let urls = preferredURLs
        guard !urls.isEmpty else { throw WorkerError("there is no node URL; set ROTA_URL") }
        let headers = headers + [(name: "Idempotency-Key", value: UUID().uuidString)]
        var lastError = ""
        var isInDoubt = false
        for attempt in 0..<urls.count + Self.extraAttempts {
            if attempt >= urls.count { try await Task.sleep(for: .milliseconds(100)) }
            let url = urls[attempt % urls.count]
            do {
                return try await ask(url, path, body, within: Self.requestTimeout, headers: headers)
            } catch let error as ErrorResponse where error.status < 500 {
                if error.isNoSuchTimer { return .null }  // The caller takes null as "no timer".
                lastError = error.description
                if !error.isTransient { break }  // The refusal is final, so stop trying.
            } catch {
                try Task.checkCancellation()
                lastError = "\(url): \(error)"
                isInDoubt = true
            }
        }
        throw WorkerError(isInDoubt ? "\(doubt). \(lastError)" : lastError)
    }

    /// Repeats a request with growing pauses, until `isFinished` accepts the response.
    func poll(
        _ body: [String: JSON]?,
        at path: String,
        for subject: String,
        timeout: Duration,
        until isFinished: (JSON) -> Bool
    ) async throws -> JSON {
        let deadline = ContinuousClock.now + .milliseconds(timeout.milliseconds)
        var left: Duration { ContinuousClock.now.duration(to: deadline) }
        var pause = Duration.milliseconds(50)
        while let url = preferredURLs.first {
            var status = ""
            do {
                let limit = min(Self.requestTimeout, max(.seconds(1), left))
                let response = try await ask(url, path, body, within: limit)
                if isFinished(response) { return response }
                status = "it is \(response["state"]?.text ?? "unfinished")"
            } catch let error as ErrorResponse where !error.isTransient && !error.isNoSuchTimer {
                // A missing timer goes to the next clause and is retried: it may be in its outbox.
                throw WorkerError(error.description)
            } catch {
                try Task.checkCancellation()
                status = "\(url): \(error)"
            }
            guard left > .zero else {
                throw WorkerError("\(subject) has no result after \(timeout); \(status)")
            }
            try await Task.sleep(for: min(pause, left))
            pause = min(pause * 2, .seconds(1))
        }
        throw WorkerError("there is no node URL; set ROTA_URL")
    }

    /// Sends one request, and marks `url` as failed unless it succeeds or is refused for good.
    private func ask(
        _ url: String,
        _ path: String,
        _ body: [String: JSON]?,
        within timeout: Duration,
        headers: [(name: String, value: String)] = []
    ) async throws -> JSON {
        do {
            let response = try await post(body, to: url + path, within: timeout, headers: headers)
            Self.failures.withLock { $0[url] = nil }
            return response
        } catch {
            if Self.isNodeFailure(error) { Self.failures.withLock { $0[url] = .now } }
            throw error
        }
    }

    /// Sends one request; after a failure, the next opens a connection that may reach another node.
    func post(
        _ body: [String: JSON]?,
        to url: String,
        within timeout: Duration,
        headers: [(name: String, value: String)] = []
    ) async throws -> JSON {
        let encoder = JSONEncoder()
        // Nodes recognize a repeated request by its key and its exact bytes.
        encoder.outputFormatting = .sortedKeys
        let call = HTTPCall(
            method: body == nil ? "GET" : "POST",
            url: url,
            headers: [("Authorization", "Bearer " + token), ("Content-Type", "application/json")]
                + headers,
            body: try body.map { Array(try encoder.encode($0)) } ?? [],
            timeout: timeout,
            connectTimeout: .seconds(2),
            maximumResponse: 128 << 20,
            identity: HTTPIdentity(authorities: authorityFile)
        )
        let client = pool.client.withLock { $0 }
        do {
            return try Self.document(in: await client.send(call))
        } catch {
            if Self.isNodeFailure(error) {
                // The old client closes its connections once its other requests have ended.
                pool.client.withLock { if $0 === client { $0 = HTTPClient() } }
            }
            throw error
        }
    }

    private static func isNodeFailure(_ error: any Error) -> Bool {
        if Task.isCancelled { return false }
        guard let response = error as? ErrorResponse else { return true }
        return response.isTransient
    }

    private static func document(in response: HTTPClientResponse) throws -> JSON {
        let isSuccess = [200, 202].contains(response.status)
        guard let document = try? JSONDecoder().decode(JSON.self, from: Data(response.body)),
            case .object = document, isSuccess || document["detail"] != nil
        else { throw WorkerError("HTTP \(response.status), but not from a Rota node") }
        if isSuccess { return document }
        let texts = ["detail", "hint"].compactMap { document[$0]?.text }
        throw ErrorResponse(
            status: response.status,
            code: document["code"]?.text,
            description: texts.joined(separator: " ")
        )
    }
}
