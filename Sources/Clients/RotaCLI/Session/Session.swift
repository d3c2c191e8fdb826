// One call of one command: what it was asked, what it goes by, and how it prints.

internal import API
package import CommandTable
package import CronEval
internal import Fields
internal import Platform
package import Vocabulary

/// What every command works with.
package struct Session: Sendable {
    package private(set) var invocation: Invocation
    package let world: World
    package let settings: Settings
    package let api: APIClient
    package let zones: ZoneCatalog
    package let times: TimeText
    private let newTenants: APIClient.NewTenantRule

    package init(_ invocation: Invocation, world: World) throws(Failure) {
        self.invocation = invocation
        self.world = world
        settings = try Settings(invocation, world: world)
        let isMeant =
            invocation.has(RotaTable.confirmed) || invocation.path.first == Noun.tenant.word
        newTenants = world.canAsk && !isMeant ? .ask : .make
        api = APIClient(settings: settings, world: world, newTenants: newTenants)
        let files = world.files
        zones = ZoneCatalog { files.zone(named: $0) }
        times = TimeText(
            now: world.clock.now,
            zone: try Self.zone(invocation, world, zones),
            catalog: zones,
            form: invocation.has(GlobalOption.iso)
                ? .iso : world.terminal.isTerminal(.output) ? .relative : .whole
        )
    }

    /// The zone times are shown in: as asked, else this machine's, else UTC.
    private static func zone(
        _ invocation: Invocation,
        _ world: World,
        _ zones: ZoneCatalog
    ) throws(Failure) -> String {
        if invocation.has(GlobalOption.utc) { return "UTC" }
        if let asked = invocation.text(GlobalOption.zone) {
            guard zones.offset(at: .epoch, in: asked) != nil else {
                throw .usage(
                    "there is no time zone \(asked.quoted). Write one like Asia/Shanghai"
                )
            }
            return asked
        }
        return MachineZone(of: world, zones).name ?? "UTC"
    }

    /// The same session with other words for what its command was given.
    package func with(_ invocation: Invocation) -> Self {
        var session = self
        session.invocation = invocation
        return session
    }

    /// The API, for requests at which a master waits for other members.
    package var patientAPI: APIClient {
        APIClient(settings: settings, world: world, newTenants: newTenants, timeout: .seconds(300))
    }

    /// Prints data.
    package func print(_ text: String) {
        world.terminal.write(Array(text.utf8), to: .output)
    }

    /// Says something that is no data.
    package func note(_ text: String) {
        guard settings.verbosity != .quiet else { return }
        world.terminal.write(Array((text + "\n").utf8), to: .errors)
    }

    /// Says what nobody may overlook, also under `--quiet`.
    func warn(_ text: String) {
        let line = settings.styler.apply(.warning, "!") + " \(text)\n"
        world.terminal.write(Array(line.utf8), to: .errors)
    }

    /// Says what was changed: to people in one line with its revision, to programs as an object,
    /// which is of `titles`.
    package func report(_ change: String, revision: String?, object: Value, as titles: [String]) {
        let object = object == .null ? Self.bare(titles.first ?? "") : object
        if let text = settings.format.text(of: object, as: titles) {
            print(text)
        } else {
            tell(change, revision: revision)
        }
        noteWarnings(in: object, about: titles.first ?? "")
    }

    /// Passes on the preview and the warnings in the status of `object`, which is called `title`.
    func noteWarnings(in object: Value, about title: String) {
        let status = object[JobView.name(of: \.status)]
        if let preview = status?[JobView.Status.name(of: \.preview)] {
            notePreview(ScheduleView(lenient: preview))
        }
        let warnings = status?[JobView.Status.name(of: \.warnings)]
        noteWarnings(warnings?.allTexts ?? [], about: title)
    }

    /// Passes on what the master warns of in the object called `title`.
    package func noteWarnings(_ warnings: [String], about title: String) {
        for warning in warnings {
            note(settings.styler.apply(.warning, "!") + " \(title): \(warning)".plain)
        }
    }

    fileprivate func tell(_ change: String, revision: String?) {
        guard settings.verbosity != .quiet else { return }
        let tail = revision.map { settings.styler.apply(.dim, " · revision \($0)") } ?? ""
        print(settings.styler.apply(.good, "✓") + " \(change.plain)\(tail)\n")
    }

    /// What programs read of something that no answer describes.
    fileprivate static func bare(_ title: String) -> Value {
        let parts = title.split(separator: "/", maxSplits: 1).map(String.init)
        guard parts.count == 2 else { return [:] }
        return ["kind": .string(parts[0]), "name": .string(parts[1])]
    }

    package func print(_ table: TextTable) {
        let width = world.terminal.isTerminal(.output) ? world.terminal.width : nil
        print(table.text(styler: settings.styler, width: width))
    }

    /// Prints `items` as programs want them, or as a table of their `row`s.
    func print<Item>(
        _ items: [Written<Item>],
        as title: (Item) -> String,
        under headings: [String],
        orSay none: String,
        row: (Item) -> [String]
    ) {
        print(items, as: title, orSay: none) { items in
            var table = TextTable(
                headings.dropLast().map { .fixed($0) } + headings.suffix(1).map { .elastic($0) }
            )
            table.rows = items.map { row($0).map { Cell($0.isEmpty ? "-" : $0) } }
            return table
        }
    }

    /// Prints `items` as programs want them, or as their `table`.
    func print<Item>(
        _ items: [Written<Item>],
        as title: (Item) -> String,
        orSay none: String,
        table: ([Item]) -> TextTable
    ) {
        if let text = settings.format.text(ofAll: items, as: title) { return print(text) }
        guard !items.isEmpty else { return note(none) }
        print(table(items.map(\.content)))
    }

    /// Prints one `object` as programs want it, or its `page` for people.
    func print(_ object: Value, as title: String, page: () -> String) {
        print(settings.format.text(of: object, as: [title]) ?? page())
    }

    /// The same where the page is no more than `facts`.
    func print(_ object: Value, as title: String, facts: FactSheet) {
        print(object, as: title) { facts.text(styler: settings.styler) }
    }

    /// Prints one `part` of `object` alone, so that a script can take it, and says what it is.
    func print(alone part: String, of object: Value, as title: String, saying words: String) {
        if let text = settings.format.text(of: object, as: [title]) { return print(text) }
        note(words.plain)
        print(part.plain + "\n")
    }

    /// Whether a question can be asked and answered.
    package var canAsk: Bool { world.canAsk }

    /// Goes on only with a yes: from `--yes`, or from whoever sits at the terminal.
    package func confirm(_ effect: String) throws(Failure) {
        if invocation.has(RotaTable.confirmed) { return }
        guard canAsk else {
            throw Failure(
                .refused,
                "Not done: \(effect)",
                why: "Nobody is at the terminal to confirm it.",
                next: "the same with --yes"
            )
        }
        try world.demandYes(to: effect)
    }
}

extension World {
    fileprivate var canAsk: Bool { terminal.isTerminal(.input) && terminal.isTerminal(.errors) }

    /// Asks whoever sits at the terminal whether `effect` is wanted, and goes on only with a yes.
    func demandYes(to effect: String) throws(Failure) {
        terminal.write(Array("\(effect.plain)? [y/N] ".utf8), to: .errors)
        var line: [UInt8] = []
        while line.last != 0x0A, line.count < 1_024 {
            let part = try Failure.reading { () throws(SystemError) in
                try terminal.read(limit: 1_024)
            }
            if part.isEmpty { break }
            line += part
        }
        let answer = (ifValid { try SavedText.read(line) } ?? "").lowercased().filter {
            $0.isLetter
        }
        guard answer == "y" || answer == "yes" else {
            throw Failure(.refused, "Nothing was done")
        }
    }
}

/// Several changes of one command: people read each at once, programs one document at the end.
package struct ChangeReport {
    private let session: Session
    /// How many things the command names; one alone is no list.
    private let count: Int
    private var done: [(object: Value, title: String)] = []

    package init(of count: Int, _ session: Session) {
        self.count = count
        self.session = session
    }

    var isOfOne: Bool { count == 1 }

    package mutating func add(_ change: String, revision: String?, object: Value, as title: String)
    {
        if session.settings.format.isForPeople { session.tell(change, revision: revision) }
        done.append((object == .null ? Session.bare(title) : object, title))
    }

    /// Prints what was done, also if a later change failed.
    package func finish() {
        let format = session.settings.format
        let titles = done.map(\.title)
        let text: String?
        if isOfOne, let only = done.first {
            text = format.text(of: only.object, as: titles)
        } else if format == .name {
            text = format.text(of: .null, as: titles)
        } else {
            text = done.isEmpty ? nil : format.text(ofAll: done.map(\.object)) { _ in "" }
        }
        if let text { session.print(text) }
    }
}
