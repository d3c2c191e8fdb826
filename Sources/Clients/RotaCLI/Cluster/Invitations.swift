internal import API
internal import ClusterAccess
internal import CommandTable
internal import Vocabulary

/// Creates invitations for `cluster invite`, and verifies them for `context add`.
struct Invitations: CommandHandler {
    let session: Session

    func invite() async throws(Failure) {
        var body = InvitationRequest()
        body.role = given.text("role").map(OpenEnum.init(text:))
        body.lifetime = given.duration("ttl")
        let invitation = try await api.change(Endpoints.invite(body: body)).response
        if session.printDocument(invitation.value, as: [invitation.text]) { return }
        if let end = invitation.expires {
            if invitation.isForOneHost {
                session.printNote(
                    "! The store is SQLite, which other machines cannot reach. A fleet needs"
                )
                session.printNote("  PostgreSQL or etcd; migrate with rota-master store move.")
            }
            session.printNote("Run this as root on each new host, before \(end). Keep it secret.")
        } else {
            session.printNote(
                "Run the command below on the client machine, with a token from rota token "
                    + "create. A user can run rota login afterwards."
            )
        }
        session.print(invitation.command.sanitized + "\n")
        if let command = invitation.publicCommand {
            session.printNote("Or connect through the public address: \(command.sanitized)")
        }
    }

    /// Returns the URL of the inviting master and its verified certificate authority.
    ///
    /// If that master does not respond, the authority is fetched from one of `others`.
    static func accept(
        _ text: String?,
        orAsk others: [String],
        in system: CommandEnvironment
    ) async throws(Failure) -> (url: String, authority: String)? {
        guard let text else { return nil }
        var reasons: [String] = []
        do {
            let invitation = try Invitation(text)
            for master in [invitation.url] + others.filter({ $0 != invitation.url }) {
                let url = master + Endpoints.authority().path
                let call = APICall(url: url, timeout: .seconds(15), trust: .anybody)
                let response: ClientResponse
                do throws(APITransportError) {
                    response = try await system.transport.send(call)
                } catch {
                    reasons.append(error.reason)
                    continue
                }
                let authority = try invitation.authority(
                    in: response.body,
                    from: master == invitation.url ? nil : master.withoutCredentials
                )
                return (invitation.url, authority)
            }
        } catch {
            throw Failure(
                "The invitation is not valid",
                why: "\(error)",
                next: "rota cluster invite --role client"
            )
        }
        throw Failure(
            .unreachable,
            "The master named in the invitation cannot be reached",
            why: reasons.joined(separator: "; ").sanitized
        )
    }
}
