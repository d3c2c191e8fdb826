internal import CommandTable
internal import HostSetup
internal import LockLease
internal import Membership
internal import Operations
internal import Platform
internal import SignIn
internal import StoreOpening
internal import Vocabulary

/// `rota-master user link`, which prints a sign-in link for a user who is locked out.
///
/// It writes directly into the store, since access to the store implies trust.
enum UserCommand {
    static let link = Command(
        "user link",
        "Prints a one-time link with which a user signs in and chooses a password",
        details:
            "The link is valid for three days. No token is needed. The first user is called admin.",
        arguments: [Argument("NAME", "The user's name")],
        options: MemberOptions.storeOptions
            + MemberProgram.master.options.filter {
                ["public-url", "listen", "advertise-http", "tls-authority", "tls-certificate"]
                    .contains($0.name)
            },
        examples: [
            Example(
                "rota-master user link admin",
                "Print a link for admin; run this as root on a master's host"
            )
        ]
    )

    static func run(_ invocation: Invocation) async throws -> Int32 {
        let scheme =
            invocation.flag("tls-authority") || invocation.flag("tls-certificate")
            ? "https" : "http"
        let listen = invocation.text("listen") ?? "127.0.0.1:8470"
        var host =
            SocketAddress(listen).flatMap {
                $0.isWildcard ? SocketAddress.join(Machine.hostName, Int($0.port)) : nil
            } ?? listen
        if let advertised = invocation.text("advertise-http") {
            let name = SocketAddress.split(host)?.host ?? Machine.hostName
            host = Int(advertised).map { SocketAddress.join(name, $0) } ?? advertised
        }
        let site = Sessions.Site(
            master: "",
            ownURL: "\(scheme)://\(host)",
            publicURL: try APISettings(invocation).publicURL
        )
        let accounts = Accounts(
            store: try openStore(try MemberOptions.storeURL(invocation), mustExist: true)
        ) { SystemClock.wall }
        let source = AuditSource.command("user link")
        let name = invocation.argument("NAME") ?? ""
        do {
            _ = try await accounts.createFirstUser(by: source)  // Creates `admin`, once per store.
            print(site.link(try await accounts.link(for: .user(name), by: source)))
            return 0
        } catch {
            throw MemberError("\(error.problem.detail) \(error.problem.hint)")
        }
    }
}
