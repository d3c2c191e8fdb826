internal import Gossip
internal import HTTPClient
internal import MemberAPI
internal import Membership
internal import Vocabulary

/// The cluster encryption keys that each live member reports having when it is asked directly.
struct KeyHolders: Sendable {
    private static let timeout = Duration.seconds(3)

    /// Each member's response; `nil` if gossip lists the member but it did not respond.
    let responses: [NodeName: HeldKeys?]

    /// Queries every member that is alive or suspect.
    static func fetch(_ master: MasterContext) async -> KeyHolders {
        let me = master.name
        var responses: [NodeName: HeldKeys?] = [me: HeldKeys(name: me, ring: master.keyRing)]
        let others = master.members.filter { $0.isPresent && $0.name != me }
        let replies = await master.client.fetchAll(others, MemberRoute.path, within: timeout)
        for (name, response) in replies {
            let held = ifSuccessful { try response.get() }.flatMap {
                $0.status == 200 ? HeldKeys($0.body) : nil
            }
            responses[name] = .some(held?.name == name ? held : nil)  // `.some` keeps a nil entry.
        }
        return KeyHolders(responses: responses)
    }

    func holding(_ id: KeyID) -> [NodeName] {
        responses.filter { $0.value?.ids.contains(id) == true }.keys.sorted()
    }

    /// The members that lack the key or did not respond.
    func lacking(_ id: KeyID) -> [NodeName] {
        responses.filter { $0.value?.ids.contains(id) != true }.keys.sorted()
    }

    /// The members that encrypt with the key or did not respond.
    func mayEncrypt(with id: KeyID) -> [NodeName] {
        responses.filter { $0.value.map { $0.used == id } ?? true }.keys.sorted()
    }

    /// Formats member names, marking those that did not respond.
    func describe(_ names: [NodeName]) -> [Reason] {
        names.map { Problems.hosts.keyHolder($0, responses[$0].flatMap(\.self) == nil) }
    }
}
