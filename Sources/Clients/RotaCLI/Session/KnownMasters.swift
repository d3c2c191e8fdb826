internal import API
internal import ClusterAccess
internal import Platform
internal import Vocabulary

/// Remembers the masters that members name in their responses, such as those that joined later.
///
/// It is state and not part of the file of contexts, which a command that only reads must not
/// rewrite. Errors never fail a command: the context's own URLs still work.
struct KnownMasters: Sendable {
    private let context: ClusterContext
    private let path: String
    private let files: any CommandFiles

    /// Returns `nil` unless `context` has its own certificate authority, which ensures that its
    /// token reaches only the cluster, whichever address is tried.
    init?(of context: ClusterContext, in system: CommandEnvironment) {
        guard let authority = context.authority,
            context.urls.allSatisfy({ $0.hasPrefix("https://") })
        else { return nil }
        self.context = context
        files = system.files
        let name = StableHash.of(authority + context.urls.joined(separator: ","))
        path = "\(system.folders.state)/masters-\(String(name, radix: 16))"
    }

    /// The node on this host, if the context begins with this host's master.
    ///
    /// It knows the masters that joined since the last command. `init` and `join` give it the port
    /// after the master's.
    var localNode: String? {
        let place = context.urls.first.map { String($0.dropFirst("https://".count)) }
        guard let master = place.flatMap({ SocketAddress($0) }), master.isLoopback else {
            return nil
        }
        return "https://" + SocketAddress.join(master.host, Int(master.port) + 1)
    }

    /// The URLs that were remembered last, without the context's own.
    func recall() -> [String] {
        urls(in: String(decoding: ifAvailable { try files.read(path) } ?? [], as: UTF8.self))
    }

    /// Remembers the masters that `response` names, and returns their URLs as ``recall()`` does.
    @discardableResult
    func learn(from response: ClientResponse) -> [String] {
        guard let list = response.header(Endpoints.mastersHeader) else { return [] }
        let named = urls(in: list)
        if named != recall() { bestEffort { try files.write(path, Array(list.utf8), mode: 0o600) } }
        return named
    }

    private func urls(in list: String) -> [String] {
        list.split(separator: ",").filter(Invitation.isAddress).map { "https://" + $0 }
            .filter { !context.urls.contains($0) }
    }
}
