// Inviting a host, and being invited.

internal import ClusterAccess
internal import CommandTable
internal import Vocabulary

/// The command `cluster invite`, and what `context add` does with an invitation.
enum Invitations {
    static func invite(_ session: Session) async throws(Failure) -> ExitCode {
        var wish: [String: Value] = [:]
        for name in ["role", "ttl"] {
            wish[name] = session.invocation.text(name).map { .string($0) }
        }
        let made = try await session.api.change(
            "POST",
            "/v1/cluster/invitations",
            body: .object(wish)
        ).object
        if let text = session.settings.format.text(of: made, as: [made.text("invitation")]) {
            session.print(text)
            return .done
        }
        if let end = made["expires"]?.string {
            if made["one_host"] == true {
                session.note(
                    "! The store is SQLite, which other machines cannot reach. A fleet needs"
                )
                session.note(
                    "  PostgreSQL or etcd; rota cluster backup and restore move you there."
                )
            }
            session.note("Run this as root on each new host, before \(end.plain). Keep it secret.")
        } else {
            session.note(
                "Run this on the other machine, with a token from rota-master token create."
            )
        }
        session.print(made.text("command").plain + "\n")
        return .done
    }

    /// The master that an invitation names, and the authority that it has proved to have.
    static func follow(
        _ text: String?,
        in world: World
    ) async throws(Failure) -> (url: String, authority: String)? {
        guard let text else { return nil }
        do {
            let invitation = try Invitation(text)
            let call = APICall(
                method: "GET",
                url: invitation.url + Invitation.authorityPath,
                headers: [],
                body: [],
                timeout: .seconds(15),
                trust: .anybody
            )
            return (
                invitation.url,
                try invitation.authority(in: try await world.transport.send(call).body)
            )
        } catch let error as APITransportError {
            throw Failure(
                .unreachable,
                "The master that invites cannot be reached",
                why: error.reason.plain
            )
        } catch {
            throw Failure(
                .failed,
                "The invitation does not hold",
                why: "\(error)",
                next: "rota cluster invite --role client"
            )
        }
    }
}
