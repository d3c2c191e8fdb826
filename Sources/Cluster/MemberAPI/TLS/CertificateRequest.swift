internal import Documents
internal import Gossip
internal import HTTPClient
internal import Membership
package import Vocabulary

/// A member's request to a master for a certificate; the private key never leaves the member.
package struct CertificateRequest: Sendable {
    package static let path = "/v1/member/certificates"
    private static let publicKeyBytes = 4_096

    package let name: String
    package let hosts: [String]
    let publicKey: String

    /// Tries the masters among `members` in turn, and returns the first certificate issued, in PEM.
    func send(to members: [Member], by client: MemberClient) async throws(MemberError) -> String {
        let body: Value = [
            "name": .string(name), "hosts": .of(hosts),
            "public_key": .string(publicKey),
        ]
        var reason = "no master is running. Start one"
        for master in members.shuffled() where master.role == .master && master.isPresent {
            do {
                let response = try await client.send(
                    "POST",
                    Self.path,
                    to: master.httpAddress,
                    body: body,
                    within: .seconds(10)
                )
                if response.status == 200 { return String(decoding: response.body, as: UTF8.self) }
                reason =
                    "\(master.name): \((try JSON.parse(response.body))["detail"]?.string ?? "")"
            } catch {
                reason = "\(master.name): \(error)"
            }
        }
        throw MemberError(reason)
    }
}

extension CertificateRequest {
    /// Parses and validates the request that a member sent.
    package init(_ value: Value) throws {
        let hosts = (value["hosts"]?.array ?? []).compactMap(\.string)
        guard let name = value["name"]?.string, ObjectKey.isValid(name: name),
            let key = value["public_key"]?.string, key.utf8.count <= Self.publicKeyBytes,
            (1...TLSSettings.hostLimit).contains(hosts.count), hosts.allSatisfy(TLSSettings.isHost)
        else {
            throw Problems.requests.certificateRequestInvalid(TLSSettings.hostLimit)
        }
        self.init(name: name, hosts: hosts, publicKey: key)
    }
}
