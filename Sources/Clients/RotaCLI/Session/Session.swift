// The state of one command invocation: its arguments, settings and output helpers.

internal import API
package import CommandTable
package import CronEval
internal import Fields
internal import Manifests
internal import Platform
internal import Vocabulary

/// The arguments, settings and API client available to a running command.
package struct Session: Sendable {
    package var invocation: Invocation
    package let system: CommandEnvironment
    package let settings: Settings
    package let api: APIClient
    package let zones: ZoneCatalog
    /// Formats times in the zone and style that the user selected.
    package let times: TimeText

    package init(_ invocation: Invocation, system: CommandEnvironment) throws(Failure) {
        self.invocation = invocation
        self.system = system
        settings = try Settings(invocation, system: system)
        let mayCreateTenantUnasked =
            invocation.has(RotaTable.confirmed) || invocation.path.first == Noun.tenant.word
        let confirms = system.canPrompt && !mayCreateTenantUnasked
        api = APIClient(settings: settings, system: system, confirmsNewTenants: confirms)
        let files = system.files
        zones = ZoneCatalog { files.zone(named: $0) }
        let asked =
            invocation.has(GlobalOption.utc)
            ? "UTC" : try zones.validated(invocation.text(GlobalOption.zone))
        let zone = if let asked { asked } else { MachineZone(of: system, zones).name ?? "UTC" }
        let defaultForm: TimeText.Form = system.terminal.isTerminal(.output) ? .relative : .absolute
        let form = invocation.has(GlobalOption.iso) ? TimeText.Form.iso : defaultForm
        times = TimeText(now: system.clock.now, zone: zone, catalog: zones, form: form)
    }

    /// An API client with a long timeout, for requests in which a master waits for other members.
    package var longTimeoutAPI: APIClient { api.withTimeout(.seconds(300)) }

    package func print(_ text: String) { system.print(text) }

    /// Writes an informational line to standard error, unless `--quiet` is set.
    package func printNote(_ text: String) {
        guard settings.verbosity != .quiet else { return }
        system.printError(text + "\n")
    }

    /// Writes a warning to standard error, even with `--quiet`.
    func warn(_ text: String) {
        system.printError(settings.styler.apply(.warning, "!") + " \(text)\n")
    }

    /// Reports a change: as one line with its revision for humans, as `titles` for `-o name`, and
    /// otherwise as `object`.
    func report(_ change: String, revision: String? = nil, object: Value, as titles: [String]) {
        let object = object == .null ? Self.stubObject(titles.first ?? "") : object
        if !printDocument(object, as: titles) { printSuccess(change, revision: revision) }
        printWarnings(in: object, about: titles.first ?? "")
    }

    /// Reports a change to the one object `title`, which has no revision.
    func report(_ change: String, object: Value = .null, as title: String) {
        report(change, object: object, as: [title])
    }

    /// Prints the schedule preview and the warnings in the status of `object`, named `title`.
    func printWarnings(in object: Value, about title: String, besides former: Value? = nil) {
        let status = object[JobView.name(of: \.status)]
        if let preview = status?[JobView.Status.name(of: \.preview)] {
            printPreview(ScheduleView(lenient: preview))
        }
        // A warning from before this edit is not repeated, unless it says that the job cannot run.
        let formerStatus = former?[JobView.name(of: \.status)].map { JobView.Status(lenient: $0) }
        let blocking = (formerStatus?.codedWarnings ?? [])
            .filter { $0.code == Reasons.warnings.decidedAhead.code }.map(\.text)
        let suppressed = (formerStatus?.warnings ?? []).filter { !blocking.contains($0) }
        let warnings = status?[JobView.Status.name(of: \.warnings)]?.allStrings ?? []
        printWarnings(warnings.filter { !suppressed.contains($0) }, about: title)
    }

    package func printWarnings(_ warnings: [String], about title: String) {
        for warning in warnings {
            let line = settings.styler.apply(.warning, "!") + " \(title): \(warning)".sanitized
            printWrappedNote(line, indent: 2)
        }
    }

    fileprivate func printSuccess(_ change: String, revision: String?) {
        guard settings.verbosity != .quiet else { return }
        let tail = revision.map { settings.styler.apply(.dim, " · revision \($0)") } ?? ""
        print(settings.styler.apply(.good, "✓") + " \(change.sanitized)\(tail)\n")
    }

    /// Returns an object with only a kind and a name, for when no response describes it.
    fileprivate static func stubObject(_ title: String) -> Value {
        let parts = title.split(separator: "/", maxSplits: 1).map(String.init)
        guard parts.count == 2 else { return [:] }
        return ["kind": .string(parts[0]), "name": .string(parts[1])]
    }

    package func print(_ table: TextTable) {
        print(table.text(styler: settings.styler, width: outputWidth))
    }

    /// Prints `object` and returns `true` if the format is machine-readable.
    @discardableResult
    func printDocument(_ object: Value, as titles: [String]) -> Bool {
        guard let text = settings.format.text(of: object, as: titles) else { return false }
        print(text)
        return true
    }

    /// Prints `items` in the machine-readable format, or as their `table`.
    func print<Item>(
        _ items: [Encoded<Item>],
        as title: (Item) -> String,
        ifEmpty none: String,
        table: ([Item]) -> TextTable
    ) {
        if let text = settings.format.text(ofAll: items, as: title) { return print(text) }
        guard !items.isEmpty else { return printNote(none) }
        print(table(items.map(\.content)))
    }

    /// Prints `object` in the machine-readable format, or else its human-readable `page`.
    func print(_ object: Value, as title: String, page: () -> String) {
        print(settings.format.text(of: object, as: [title]) ?? page())
    }

    /// Prints `object` in the machine-readable format, or else `facts`.
    func print(_ object: Value, as title: String, facts: FactSheet) {
        print(object, as: title) { facts.text(styler: settings.styler, fitting: outputWidth) }
    }

    /// Prints only `part` of `object` to stdout, for scripts to capture, and `note` to stderr.
    func print(alone part: String, of object: Value, as title: String, message note: String) {
        if printDocument(object, as: [title]) { return }
        printNote(note.sanitized)
        print(part.sanitized + "\n")
    }

    package var canPrompt: Bool { system.canPrompt }

    /// Throws unless `effect` is confirmed by `--yes` or at an interactive prompt.
    package func confirm(_ effect: String) throws(Failure) {
        if invocation.has(RotaTable.confirmed) { return }
        guard canPrompt else {
            throw Failure(
                .refused,
                "Not done: \(effect)",
                why: "This needs confirmation, but there is no terminal to prompt on.",
                next: "the same command with --yes"
            )
        }
        try system.requireYes(to: effect)
    }
}

extension CommandEnvironment {
    fileprivate var canPrompt: Bool { terminal.isTerminal(.input) && terminal.isTerminal(.errors) }

    /// Prompts the user to confirm `effect`, and throws unless the answer is yes.
    func requireYes(to effect: String) throws(Failure) {
        printError("\(effect.sanitized)? [y/N] ")
        let byteLimit = 1_024
        var line: [UInt8] = []
        while line.last != 0x0A, line.count < byteLimit {
            let part = try Failure.wrapping { try terminal.read(limit: byteLimit) }
            if part.isEmpty { break }
            line += part
        }
        let answer = ifValid { try TextFileDecoder.read(line) } ?? ""
        guard ["y", "yes"].contains(answer.lowercased().filter(\.isLetter)) else {
            throw Failure(.refused, "Nothing was done, because you did not confirm")
        }
    }
}

/// Reports a command's changes as they happen for humans, or as one final document for programs.
package struct ChangeReport {
    private let session: Session
    /// The number of objects that the command names; a single one is not printed as a list.
    private let count: Int
    private var done: [(object: Value, title: String)] = []

    package init(of count: Int, _ session: Session) {
        self.count = count
        self.session = session
    }

    var isSingle: Bool { count == 1 }

    /// Records a completed change, and prints it at once if the format is human-readable.
    mutating func add(_ change: String, revision: String? = nil, object: Value, as title: String) {
        if session.settings.format.isForPeople { session.printSuccess(change, revision: revision) }
        done.append((object == .null ? Session.stubObject(title) : object, title))
    }

    /// Prints the recorded changes if the format is machine-readable.
    ///
    /// Call this after a failure too, so that the changes made before it are reported.
    package func finish() {
        let format = session.settings.format
        let titles = done.map(\.title)
        if isSingle, let only = done.first {
            session.printDocument(only.object, as: titles)
        } else if format == .name {
            session.printDocument(.null, as: titles)
        } else if !done.isEmpty, let text = format.text(ofAll: done.map(\.object)) {
            session.print(text)
        }
    }
}
