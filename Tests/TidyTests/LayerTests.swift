import Testing

/// ARCHITECTURE.md's table of modules agrees with the imports and with the folders.
@Suite struct `The layers` {
    struct Module {
        let layer: Int
        let group: String?
    }

    /// The modules that ARCHITECTURE.md lists, by name.
    let drawn: [String: Module]
    /// The modules in `Sources`, each with the modules that it imports.
    let found: [String: Set<String>]

    init() throws {
        drawn = try Self.table(in: try SourceTree.text("ARCHITECTURE.md"))
        var found: [String: Set<String>] = [:]
        for file in try SourceTree.files() where !file.isTest {
            found[file.target, default: []].formUnion(file.imports)
        }
        self.found = found
    }

    @Test func `list exactly the modules that exist`() {
        #expect(Set(drawn.keys) == Set(found.keys))
    }

    @Test func `allow imports only from lower layers`() throws {
        for (name, imports) in found {
            let module = try #require(drawn[name], "\(name)")
            for other in imports {
                guard let below = drawn[other]?.layer else { continue }
                #expect(below < module.layer, "\(name) imports \(other)")
            }
        }
    }

    @Test func `name the group in whose folder each module is`() throws {
        for file in try SourceTree.files() where !file.isTest {
            #expect(drawn[file.target]?.group == file.group, "\(file.path)")
        }
    }

    @Test func `are in at most 15 folders of Sources`() throws {
        let entries = try SourceTree.paths().filter {
            $0.hasPrefix("Sources/") && $0.split(separator: "/").count == 2
        }
        #expect((1...15).contains(entries.count), "\(entries)")
    }

    @Test(arguments: ["LockLease", "Manifests", "Scheduler"])
    func `lead to no database from`(module: String) {
        let below = modules(below: module)
        // This shows that imports were found at all, so that the next check means something.
        #expect(below.contains("Vocabulary"))
        #expect(below.intersection(["CSQLite", "CPostgres", "CODBC", "CCurl"]) == [])
    }

    @Test func `let only StoreOpening import the store back ends`() {
        let backEnds: Set = ["EtcdStore", "PostgresStore", "SQLiteStore"]
        let openers = found.filter { !$0.value.isDisjoint(with: backEnds) }.keys
        #expect(Set(openers) == ["StoreOpening"])
        for module in ["MemberAPI", "Membership", "Operations", "RotaCLI", "Runner"] {
            #expect(modules(below: module).intersection(backEnds) == [], "\(module)")
        }
    }

    @Test func `are listed from highest to lowest in ARCHITECTURE.md`() throws {
        // Text between two tables begins a new one.
        let tables = try SourceTree.text("ARCHITECTURE.md").split(separator: "\n\n")
        for table in tables {
            let layers = table.split(separator: "\n").compactMap { row in
                try? Self.table(in: String(row)).values.first?.layer
            }
            #expect(layers == layers.sorted(by: >), "\(table.prefix(80))")
        }
    }

    @Test func `let exactly one module import each C library`() {
        for shim in Self.shims {
            let users = found.filter { $0.value.contains(shim) }.keys.sorted()
            #expect(users.count == 1, "\(shim): \(users)")
        }
    }

    static let shims = [
        "CLinux", "CSQLite", "CPostgres", "CMicroHTTPD", "CCurl", "CSodium", "CYAML",
        "CODBC", "CZlib", "CGnuTLS", "CConsole", "CXLSXWriter",
    ]

    /// What a module imports, also through others.
    func modules(below module: String) -> Set<String> {
        var below: Set<String> = []
        var waiting = [module]
        while let next = waiting.popLast() {
            let new = found[next, default: []].subtracting(below)
            below.formUnion(new)
            waiting += new
        }
        return below
    }

    /// Reads rows such as `| 7 | JobList | Cluster | what for |`.
    static func table(in text: String) throws -> [String: Module] {
        var modules: [String: Module] = [:]
        for line in text.split(separator: "\n") where line.hasPrefix("| ") {
            let cells = line.split(separator: "|", omittingEmptySubsequences: false)
                .map { $0.filter { $0 != "`" } }
                .map { $0.split(separator: " ").joined(separator: " ") }
            // Four columns give six pieces, with the empty ones outside the outer bars.
            guard cells.count == 6, let layer = Int(cells[1]) else { continue }
            modules[cells[2]] = Module(layer: layer, group: cells[3] == "–" ? nil : cells[3])
        }
        return modules
    }
}
