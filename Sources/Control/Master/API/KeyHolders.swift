// Who has which key: asked of every member itself, at the moment somebody wants to know.

internal import Gossip
internal import HTTPClient
internal import MemberAPI
internal import Membership
internal import Vocabulary

/// What the members that are there say of their keys.
struct KeyHolders: Sendable {
    private static let patience = Duration.seconds(3)

    /// By name; `nil` for one that is there by gossip and did not say.
    let answers: [NodeName: HeldKeys?]

    /// Asks everybody who is alive or only suspected.
    static func ask(_ master: MasterParts) async -> KeyHolders {
        let me = master.settings.name
        var answers: [NodeName: HeldKeys?] = [me: HeldKeys(name: me, ring: master.keys.keys.ring)]
        let others = master.gossip.members.filter { $0.isPresent && $0.name != me }
        for (name, answer) in await master.client.ask(others, MemberRoute.path, within: patience) {
            let held = ifSuccessful { try answer.get() }.flatMap {
                $0.status == 200 ? HeldKeys($0.body) : nil
            }
            answers[name] = .some(held?.name == name ? held : nil)
        }
        return KeyHolders(answers: answers)
    }

    func holding(_ id: KeyID) -> [NodeName] {
        answers.filter { $0.value?.ids.contains(id) == true }.keys.sorted()
    }

    /// Those that have not got the key, and those that did not say.
    func lacking(_ id: KeyID) -> [NodeName] {
        answers.filter { $0.value?.ids.contains(id) != true }.keys.sorted()
    }

    /// Those that seal with the key, and those that did not say.
    func maySeal(with id: KeyID) -> [NodeName] {
        answers.filter { $0.value.map { $0.used == id } ?? true }.keys.sorted()
    }

    /// Names with a word about those that did not answer.
    func words(_ names: [NodeName]) -> [Reason] {
        names.map { Refusals.hosts.keyHolder($0, answers[$0].flatMap(\.self) == nil) }
    }
}
