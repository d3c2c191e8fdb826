internal import API
internal import CommandTable
internal import Vocabulary

/// The `cluster key` commands, which rotate the keys that encrypt traffic between members.
///
/// The steps are to add a key, use it, and remove the old one. Each command prints the next step.
struct ClusterKeys: CommandHandler {
    /// The number of polls for a new key before reporting which members still lack it.
    private static let pollLimit = 40
    private static let pollInterval = Duration.milliseconds(250)

    let session: Session

    func list() async throws(Failure) {
        let ring = try await api.get(Endpoints.keys())
        let keys = ring.items.map(\.content)
        let titles = keys.map { "key/\($0.head.id)" }
        if session.printDocument(ring.value, as: titles) { return }
        session.print(TextTable(columns, of: keys))
        if let next = nextStep(keys) { session.printNote("Next: \(next)") }
    }

    private var columns: [ListColumn<KeyView>] {
        [
            ListColumn(.fixed("KEY")) { Cell("\($0.head.id)", .bold) },
            ListColumn(.fixed("FINGERPRINT")) { Cell($0.head.fingerprint) },
            ListColumn(.fixed("STATE")) { key -> Cell in
                switch key.head.state.known {
                case .used: Cell(key.head.state.text, .good)
                case .waiting: Cell(key.head.state.text, .warning)
                default: Cell(key.head.state.text, .dim)
                }
            },
            ListColumn(.fixed("ADDED")) { $0.added.map(times.iso) },
            ListColumn(.optional("BY")) { $0.author },
            ListColumn(.fixed("HELD")) {
                "\($0.holders.count) of \($0.holders.count + $0.lacking.count)"
            },
            ListColumn(.elastic("LACKING")) { Cell(names($0.lacking).joined(separator: ",")) },
        ]
    }

    /// Returns the next step of a key rotation, or `nil` if there is nothing to do.
    private func nextStep(_ keys: [KeyView]) -> String? {
        if let waiting = keys.first(where: { $0.head.state == .waiting }) {
            let lacking = names(waiting.lacking)
            guard lacking.isEmpty else {
                return "check \(lacking.joined(separator: ", ")), then rota cluster key list"
            }
            return "rota cluster key use \(waiting.head.id)"
        }
        guard let retired = keys.first(where: { $0.head.state == .retired }) else { return nil }
        return "rota cluster key rm \(retired.head.id), once any unreachable members are back"
    }

    func add() async throws(Failure) {
        let body = KeyRequest { $0.excluded = given.texts("forget").map(NodeName.init) }
        let key = try await api.change(Endpoints.addKey(body: body)).response
        let id = key.head.id
        let lacking = try await waitForKey(for: id)
        let outcome = key.isNew ? "created" : "is already waiting to be used"
        session.report(
            "key/\(id) \(outcome): \(key.head.fingerprint)",
            object: key.value,
            as: "key/\(id)"
        )
        if lacking.isEmpty {
            session.printNote("Every member has it. Next: rota cluster key use \(id)")
        } else {
            session.printNote(
                "The new key has not yet reached \(lacking.joined(separator: ", ")). Next: "
                    + "rota cluster key list"
            )
        }
    }

    /// Waits for the key to propagate, and returns the members that still lack it.
    private func waitForKey(for id: Int) async throws(Failure) -> [String] {
        var lacking: [String] = []
        for attempt in 0..<Self.pollLimit {
            if attempt > 0 { await session.system.clock.wait(Self.pollInterval) }
            lacking = names(try await all().first { $0.head.id == id }?.lacking ?? [])
            if lacking.isEmpty { break }
        }
        return lacking
    }

    func use() async throws(Failure) {
        let id = try keyNumber()
        let key = try await api.change(Endpoints.useKey(id)).response
        session.report("key/\(id) is in use", object: key.value, as: "key/\(id)")
        if let next = nextStep(try await all()) { session.printNote("Next: \(next)") }
    }

    func remove() async throws(Failure) {
        let id = try keyNumber()
        try session.confirm("Remove key \(id), making anything encrypted with it unreadable")
        let key = try await api.change(Endpoints.removeKey(id)).response
        session.report("key/\(id) removed", object: key.value, as: "key/\(id)")
        session.printNote(
            "New hosts now need an up-to-date key file: copy the file `keys` from any member's "
                + "data folder."
        )
    }

    private func keyNumber() throws(Failure) -> String {
        let text = given.argument("KEY") ?? ""
        guard let number = UInt8(text), number > 0 else {
            throw .usage(
                "there is no key \(text.quoted): a key is a number from 1 to 255",
                next: "rota cluster key list"
            )
        }
        return "\(number)"
    }

    private func all() async throws(Failure) -> [KeyView] {
        try await api.get(Endpoints.keys()).items.map(\.content)
    }

    private func names(_ members: [NodeName]) -> [String] { members.map(\.text.sanitized) }
}
