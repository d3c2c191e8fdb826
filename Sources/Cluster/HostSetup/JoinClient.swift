internal import API
internal import ClusterAccess
internal import Documents
internal import Fields
internal import HTTPClient
internal import Platform
internal import Vocabulary

/// Exchanges an invitation's ticket for the cluster's secrets, at whichever master responds.
///
/// An invitation holds the masters' addresses, a hash of the cluster's CA certificate, and a
/// ticket, which is the secret that permits joining.
struct JoinClient {
    /// A master's response other than an admission.
    struct Refusal: Error, CustomStringConvertible {
        /// The kind of problem; `nil` if the response names none that this release knows.
        let kind: Problem.Kind?
        let description: String

        /// Whether the ticket is valid, but does not allow what the host has asked for.
        var isAboutRequest: Bool { kind == .badRequest }

        /// Whether waiting cannot help; a conflict ends once the name's last owner is found dead.
        var isFinal: Bool {
            [.badRequest, .notAllowed, .notSignedIn, .notFound, .tooLarge].contains(kind)
        }
    }

    private static let retryDelay = Duration.seconds(2)

    let invitation: Invitation
    let request: JoinRequest
    private let client = HTTPClient()

    /// Asks each master in turn, and repeats that until `deadline` unless the ticket is refused.
    func requestAdmission(
        retryingUntil deadline: MonotonicInstant
    ) async throws -> (response: AdmissionView, master: String) {
        var reported: String?
        while true {
            var errors: [any Error] = []
            for address in invitation.addresses {
                do { return (try await requestAdmission(at: address), address) } catch {
                    errors.append(error)
                }
            }
            // One master's refusal says more than another's silence.
            let error = errors.first { $0 is Refusal } ?? errors[0]
            guard (error as? Refusal)?.isFinal != true, SystemClock.monotonic < deadline else {
                throw error
            }
            if reported != "\(error)" {
                reported = "\(error)"
                Terminal.write(Array("Waiting to be admitted: \(error)\n".utf8), to: .errors)
            }
            await Task.pause(for: Self.retryDelay)
        }
    }

    /// Verifies the master's certificate, and only then sends the ticket.
    private func requestAdmission(at address: String) async throws -> AdmissionView {
        let url = "https://" + address
        var first = HTTPCall(
            url: url + Endpoints.authority().path,
            maximumResponse: 1 << 20,
            proxy: .none
        )
        first.identity.skipsServerVerification = true
        let join = Endpoints.join(body: request)
        var call = HTTPCall(method: join.method.rawValue, url: url + join.path, proxy: .none)
        call.identity.authorityText = try invitation.authority(
            in: try await client.send(first).body,
            from: address
        )
        call.body = JSON.bytes(request.value)
        let response = try await client.send(call)
        let value = JSON.parseIfValid(response.body) ?? .null
        guard response.status == 200 else {
            let detail = value["detail"]?.string ?? "The master returned HTTP \(response.status)."
            let hint = value["hint"]?.string.map { " Try: \($0)" } ?? ""
            throw Refusal(
                kind: ProblemView(lenient: value).kind.known,
                description: (detail + hint).sanitized
            )
        }
        return AdmissionView(lenient: value)
    }
}
