internal import Documents
internal import Vocabulary

/// Reads the rows of some tables from `CREATE TABLE`, `INSERT` and `COPY`, without executing them.
struct SQLDump {
    private typealias Tokens = ArraySlice<SQLTokens.Token>

    private static let advice =
        "load the file into a database, and dump that database with the tables' definitions"
    private static let narrowingAdvice = "dump one database, without backup copies of its tables"
    private static let constraints: Set = [
        "primary", "key", "unique", "index", "constraint", "foreign", "check", "fulltext",
    ]

    /// The parsed rows, keyed by lowercase column name; each value is a string or null.
    private(set) var rows: [Value] = []
    private var columns: [String: [String]] = [:]
    private var maxIDByTable: [String: Int32] = [:]
    private var ids: [String: Set<Int32>] = [:]
    private var valueCount = 0

    /// Whether any line of `text` starts like a statement in an SQL dump.
    static func isDump(_ text: String) -> Bool {
        let namesTable = text.utf8.firstRange(of: "xxl_job_info".utf8) != nil
        return text.utf8.lazy.split(separator: 0x0A).contains { line in
            let start = String(decoding: Array(line.drop { $0 <= 0x20 }.prefix(14)), as: UTF8.self)
                .lowercased()
            // An indented line may be part of a YAML string.
            if (line.first ?? 0) <= 0x20 { return start.hasPrefix("insert into") && namesTable }
            return ["insert ", "replace ", "create ", "copy "].contains(where: start.hasPrefix)
        }
    }

    /// Reads the rows of the tables whose names end in one of `tables`.
    ///
    /// - Throws: If the rows of `tables` cannot be determined without executing the SQL.
    init(_ text: String, tables: [String]) throws(Untranslatable) {
        func position(ofTableIn tokens: [SQLTokens.Token]) -> Int? {
            tokens.prefix(SQLTokens.headLength).prefix { $0 != .symbol("(") }.firstIndex { token in
                tables.contains { token.name?.hasSuffix($0) == true }
            }
        }
        var source = SQLTokens(text)
        var database = ""
        while let tokens = try source.statement(if: { position(ofTableIn: $0) != nil }) {
            let verb = tokens.first?.name ?? ""
            let lines = verb == "copy" ? source.copiedLines() : []
            if verb == "use" { database = (tokens.last?.name ?? "") + "." }
            guard let position = position(ofTableIn: tokens), let name = tokens[position].name
            else {
                continue
            }
            let isQualified = position >= 2 && tokens[position - 1] == .symbol(".")
            let qualifier = isQualified ? (tokens[position - 2].name ?? "") + "." : database
            let table = qualifier + name
            // A table that was created without a qualifier may be filled with one.
            columns[table] = columns[table] ?? columns[name]
            var rest = tokens[(position + 1)...]
            let names = Self.list(&rest)?.compactMap { $0.first?.name }
            switch verb {
            case "create" where tokens[1] == .word("table"):
                columns[table] = names?.filter { !Self.constraints.contains($0) }
            case "insert", "replace": try insert(rest, named: names, into: table)
            case "copy":
                for line in lines { try add(SQLTokens.cells(of: line), named: names, to: table) }
            case "update", "delete", "truncate", "drop":
                guard maxIDByTable[table] != nil else { continue }  // It has no rows to change.
                throw Untranslatable("this SQL changes rows of \(table.prefix(80)); \(Self.advice)")
            default: continue
            }
        }
        for table in tables where ids.keys.count(where: { $0.hasSuffix(table) }) > 1 {
            throw Untranslatable(
                "this SQL has several tables whose names end in \(table); \(Self.narrowingAdvice)"
            )
        }
    }

    private mutating func insert(
        _ tokens: Tokens,
        named names: [String]?,
        into table: String
    ) throws(Untranslatable) {
        let wrong = Untranslatable(
            "an INSERT into \(table.prefix(80)) has no plain VALUES; \(Self.advice)"
        )
        var rest = tokens
        guard ["values", "value"].contains(rest.popFirst()?.name) else { throw wrong }
        var next: SQLTokens.Token?
        repeat {
            guard let row = Self.list(&rest) else { throw wrong }
            try add(row.map(Self.cell), named: names, to: table)
            next = rest.popFirst()
        } while next == .symbol(",")
        guard next == nil || next == .word("on") else { throw wrong }  // As in `ON CONFLICT`.
    }

    private mutating func add(
        _ cells: [String?],
        named given: [String]?,
        to table: String
    ) throws(Untranslatable) {
        guard let names = given ?? columns[table], names.count == cells.count else {
            throw Untranslatable(
                """
                this SQL does not name the columns of \(table.prefix(80)), or a row has the wrong \
                number of values; \(Self.advice)
                """
            )
        }
        valueCount += cells.count
        guard valueCount <= DocumentLimits.values else {
            throw Untranslatable(
                "this SQL has more than \(DocumentLimits.values) values; split the dump"
            )
        }
        let row = Value.object(Dictionary(zip(names, cells.map { Value.of($0) })) { $1 })
        // Emulate auto-increment for rows without an id.
        let id = Int32(row.text("id")) ?? maxIDByTable[table, default: 0] &+ 1
        guard ids[table, default: []].insert(id).inserted else {
            throw Untranslatable(
                "\(table.prefix(80)) has the id \(id) twice; \(Self.narrowingAdvice)"
            )
        }
        maxIDByTable[table] = max(id, maxIDByTable[table] ?? 0)
        rows.append(row.text("id").isEmpty ? row.with(["id": .string("\(id)")]) : row)
    }

    /// The text of an SQL literal, or `nil` for NULL and DEFAULT; a date function yields its name.
    private static func cell(_ tokens: Tokens) throws(Untranslatable) -> String? {
        let timeFunctions = [
            "now", "current_timestamp", "sysdate", "to_date", "to_timestamp", "timestamp",
            "getdate",
        ]
        switch (tokens.count, tokens.first, tokens.last) {
        case (1, .text(let text), _), (2, .word("n"), .text(let text)): return text
        case (1, .word("null"), _), (1, .word("default"), _): return nil
        case (1, .word(let digits), _) where Int(digits) != nil: return digits
        case (2, .symbol("-"), .word(let digits)): return "-" + digits
        case (_, .word(let function), _) where timeFunctions.contains(function): return function
        default:
            throw Untranslatable(
                "this SQL has an expression where a literal value is expected; \(advice)"
            )
        }
    }

    /// Consumes a leading list such as `(a, b(c, d))` and returns its entries.
    private static func list(_ tokens: inout Tokens) -> [Tokens]? {
        guard tokens.first == .symbol("(") else { return nil }
        var entries: [Tokens] = []
        var start = tokens.startIndex + 1
        var depth = 0
        for position in tokens.indices {
            if tokens[position] == .symbol("(") { depth += 1 }
            if tokens[position] == .symbol(")") { depth -= 1 }
            let isSeparator = depth == 1 && tokens[position] == .symbol(",")
            guard depth == 0 || isSeparator else { continue }
            entries.append(tokens[start..<position])
            start = position + 1
            guard depth == 0 else { continue }
            tokens = tokens[start...]
            return entries
        }
        return nil
    }
}
