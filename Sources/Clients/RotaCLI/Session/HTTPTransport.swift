internal import HTTPClient
internal import Synchronization

/// Reaches masters over HTTP.
package final class HTTPTransport: APITransport {
    private static let connectTimeout = Duration.seconds(5)
    /// The maximum bytes kept of an error response to a streaming request.
    private static let errorBodyLimit = 1 << 20

    private let client = HTTPClient()

    package init() {}

    package func send(_ call: APICall) async throws(APITransportError) -> ClientResponse {
        do throws(HTTPClientError) {
            let response = try await client.send(Self.translated(call))
            return ClientResponse(
                status: response.status,
                headers: response.headers,
                body: response.body
            )
        } catch {
            throw Self.translated(error)
        }
    }

    package func stream(
        _ call: APICall,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(APITransportError) -> ClientResponse {
        let response = Mutex(ClientResponse(status: 0))
        var request = Self.translated(call)
        request.maximumResponse = .max
        do throws(HTTPClientError) {
            try await client.stream(request) { event in
                switch event {
                case .head(let status, let headers):
                    response.withLock { $0 = ClientResponse(status: status, headers: headers) }
                case .chunk(let bytes):
                    if (200..<300).contains(response.withLock { $0.status }) {
                        return receive(bytes)
                    }
                    response.withLock {
                        $0.body += bytes.prefix(Self.errorBodyLimit - $0.body.count)
                    }
                }
            }
        } catch {
            throw Self.translated(error)
        }
        return response.withLock { $0 }
    }

    private static func translated(_ call: APICall) -> HTTPCall {
        var identity = HTTPIdentity()
        switch call.trust {
        case .system: break
        case .authority(let text): identity.authorityText = text
        case .anybody: identity.skipsServerVerification = true
        }
        var request = HTTPCall(
            method: call.method,
            url: call.url,
            headers: call.headers,
            body: call.body,
            timeout: call.timeout,
            connectTimeout: connectTimeout,
            maximumResponse: 64 << 20,
            identity: identity
        )
        // A proxy would connect to its own loopback, and would receive the token.
        request.proxy = .environment.exceptingLoopback
        return request
    }

    private static func translated(_ error: HTTPClientError) -> APITransportError {
        let text = "\(error)"
        let lead = "\(error.url): "
        let reason = text.hasPrefix(lead) ? String(text.dropFirst(lead.count)) : text
        switch error.kind {
        case .notTrusted:
            return .unreachable(
                reason + "; pass the cluster's CA certificate with --authority-file"
            )
        case .broken where error.url.hasPrefix("http://"):
            return .cut(reason + "; if the master serves HTTPS, write https://")
        case .malformedURL, .unsupportedScheme, .unsendable, .cannotResolve, .cannotConnect,
            .noRoute, .offeredTLSFailed, .connectTimedOut, .forbiddenAddress, .unusableCertificate:
            return .unreachable(reason)
        case .timedOut, .tooLarge, .tooManyRedirects, .broken, .cancelled:
            return .cut(reason)
        }
    }
}
