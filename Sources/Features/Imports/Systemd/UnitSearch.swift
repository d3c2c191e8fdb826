// Finds timers, and the files that make up each unit.

internal import Vocabulary

/// File system access for finding units; the default has no files.
package struct UnitFiles {
    /// Reads a file, or returns `nil` if it cannot be read.
    package var text: (_ path: String) -> String? = { _ in nil }
    /// Lists a directory; the result is empty if it does not exist, and `nil` if it cannot be read.
    package var names: (_ folder: String) -> [String]? = { _ in [] }

    package init() {}
}

/// Finds units as systemd does: along the load path, through templates, and with their drop-ins.
///
/// - SeeAlso: systemd.unit(5), "Unit File Load Path".
struct UnitSearch {
    /// The system unit directories, in order of precedence.
    private static let systemFolders =
        ["/etc", "/run"].map { $0 + "/systemd/system.control" }
        + ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"].map { $0 + "/systemd/system" }

    private let files: UnitFiles
    /// The folder that is being imported, or that contains the imported file.
    private let home: String
    /// The folders searched for units and drop-ins, in order of precedence.
    private let folders: [String]
    /// The units parsed from the input text, which take precedence over files.
    private var given: [String: UnitFile] = [:]
    /// The timers to import, or `nil` for all in `home`.
    private var wanted: [String]?
    /// The units linked from `.wants` or `.requires` folders; `nil` if unknown (copied files).
    private var enabled: Set<String>?
    private let isUserUnit: Bool

    /// Starts a search at `path`; `text` is its content, unless it is a directory or an instance.
    init(_ text: String?, at path: String, among files: UnitFiles) {
        var steps = path.split(separator: "/")
        let endsInFileName = text != nil || path.hasSuffix(".timer")
        let name = endsInFileName ? steps.popLast().map(String.init) : nil
        if steps.last?.hasSuffix(".wants") == true, name != nil { steps.removeLast() }
        let home = steps.map { "/" + $0 }.joined()
        // `root` is what precedes a system folder in `home`, such as the path of a mounted disk.
        let root = Self.systemFolders.first(where: home.hasSuffix).map { home.dropLast($0.count) }
        self.files = files
        self.home = home
        folders = root.map { root in Self.systemFolders.map { String(root) + $0 } } ?? [home]
        isUserUnit = home.hasSuffix("/systemd/user") || text?.contains("/systemd/user/") == true
        wanted = name.map { [$0] }
        if let text, let name {
            let units = UnitFile.all(in: text, named: name)
            // Use the text as given, except that a lone timer file is reloaded with its drop-ins.
            // The output of `systemctl cat` already has them.
            guard units.count <= 1, name.hasSuffix(".timer"), files.text(path) != nil else {
                given = units
                wanted = units.filter { $1.sections["Timer"] != nil }.keys.sorted()
                return
            }
        }
        let links = folders.flatMap(linkFolders)
        if root != nil || isUserUnit || !links.isEmpty {
            enabled = Set(links.flatMap { files.names($0) ?? [] })
        }
    }

    func plan() -> ImportKind.Plan {
        var plan = ImportKind.Plan()
        let own = wanted ?? (files.names(home) ?? []).filter { $0.hasSuffix(".timer") }
        let names = Set(own.flatMap(instances))
        for name in names.sorted() {
            if let job = job(UnitName(text: name, isUserUnit: isUserUnit)) {
                plan.jobs.append(job)
            } else {
                plan.skipped.append("\(name) (masked)")
            }
        }
        guard wanted == nil else { return plan }
        let others = Set(linkFolders(in: home).flatMap { files.names($0) ?? [] }).subtracting(names)
        plan.skipped += others.filter { $0.hasSuffix(".timer") }.sorted().map {
            "\($0) (in another folder)"
        }
        return plan
    }

    private func linkFolders(in folder: String) -> [String] {
        (files.names(folder) ?? []).filter { $0.hasSuffix(".wants") || $0.hasSuffix(".requires") }
            .map { "\(folder)/\($0)" }
    }

    /// The enabled instances of the template `name`, or else `name` itself.
    private func instances(of name: String) -> [String] {
        let found = (enabled ?? []).filter { UnitName(text: $0).fileNames.last == name }
        return found.isEmpty ? [name] : Array(found)
    }

    /// Translates a timer, or returns `nil` if it is masked.
    private func job(_ name: UnitName) -> ImportedJob? {
        do throws(Untranslatable) {
            guard let timer = try unit(name) else { return nil }
            guard !timer.isConcatenated else {
                throw Untranslatable(
                    """
                    the file contains several units; import their folder, or the output of \
                    systemctl cat
                    """
                )
            }
            guard !name.isTemplate else {
                throw Untranslatable(
                    """
                    the unit is a template; import an instance, as FOLDER/\(name.base)NAME.timer
                    """
                )
            }
            var service = try name.expanding(timer.sections["Timer"]?["Unit"]?.last ?? "%N.service")
            service.replace("@.", with: "@\(name.instance).")  // A template gets this instance.
            guard service.hasSuffix(".service"), !service.contains("/"), service.utf8.count < 256
            else {
                throw Untranslatable(.string(service), write: "a service in Timer.Unit")
            }
            let serviceName = UnitName(text: service, isUserUnit: isUserUnit)
            var source = timer.value.object ?? [:]
            // Both units may have been written into one file.
            if let section = source.removeValue(forKey: "Service"),
                ifSuccessful({ try unit(serviceName) }) == nil
            {
                source["service"] = ["Service": section]
            } else {
                guard let found = try unit(serviceName) else { return nil }
                source["service"] = found.value
            }
            source["enabled"] = enabled.map { .bool($0.contains(name.text)) }
            return SystemdTimer.translate(.object(source), named: name, starting: serviceName)
        } catch {
            return ImportedJob(title: name.text, name: "", fields: ["unit": .refused(error.reason)])
        }
    }

    /// Loads a unit with its drop-ins, or returns `nil` if it is masked.
    private func unit(_ name: UnitName) throws(Untranslatable) -> UnitFile? {
        if let unit = name.fileNames.compactMap({ given[$0] }).first { return unit }
        let paths = name.fileNames.flatMap { file in
            folders.filter { files.names($0)?.contains(file) == true }.map { "\($0)/\(file)" }
        }
        guard let path = paths.first else {
            throw Untranslatable("\(name.text) is missing; give the timer and its service together")
        }
        var unit = UnitFile()
        for file in try [path] + dropIns(of: name) {
            guard let text = files.text(file) else {
                throw Untranslatable("\(file) cannot be read")
            }
            if file == path, text.isEmpty { return nil }  // An empty unit file masks the unit.
            unit.read(text)
        }
        return unit
    }

    /// The unit's drop-in paths sorted by file name, keeping only the first found for each name.
    private func dropIns(of name: UnitName) throws(Untranslatable) -> [String] {
        let own = folders.flatMap { folder in name.dropInNames.map { "\(folder)/\($0).d" } }
        var paths: [String: String] = [:]
        for folder in own + folders.map({ "\($0)/\(name.type).d" }) {
            guard let names = files.names(folder) else {
                throw Untranslatable("\(folder) cannot be read")
            }
            for file in names
            where file.hasSuffix(".conf") && file.first != "." && paths[file] == nil {
                paths[file] = "\(folder)/\(file)"
            }
        }
        return paths.sorted { $0.key < $1.key }.map(\.value)
    }
}
