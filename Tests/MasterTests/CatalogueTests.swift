// All reasons that a member can give, and their file in the reference.

import API
import Compat
import CronEval
import Crontab
import Fields
import Foundation
import JobIndex
import LockLease
import Manifests
import Master
import MemberAPI
import Messages
import Operations
import PeerNode
import SignIn
import TestSupport
import Testing
import Verdicts
import Vocabulary
import Workers

@Suite struct `The catalogues of reasons` {
    private static let catalogues: [any Catalogue] = [
        Problems.apps, Problems.callers, Problems.compat, Problems.crontabs, Problems.edits,
        Problems.feeds, Problems.general, Problems.hosts, Problems.logs, Problems.manifests,
        Problems.messages, Problems.nodes, Problems.objects, Problems.people, Problems.queries,
        Problems.requests, Problems.restores, Problems.routes, Problems.search, Problems.signIn,
        Problems.starts, Problems.tenants, Problems.timers, Problems.windows, Problems.workers,
        Problems.renames,
        Reasons.checks, Reasons.notifier, Reasons.due,
        Reasons.endings, Reasons.validation, Reasons.fields, Reasons.general, Reasons.incidents,
        Reasons.overdue,
        Reasons.jobs, Reasons.store,
        Reasons.messages, Reasons.ineligibility, Reasons.notifierFailures, Reasons.remedies,
        Reasons.requests,
        Reasons.results,
        Reasons.scheduleErrors, Reasons.schedules,
        Reasons.skips, Reasons.steps, Reasons.tasks, Reasons.timers, Reasons.health,
        Reasons.sentences, Reasons.waits, Reasons.warnings, Reasons.why,
    ]
    /// The catalogues whose sentences are stored as text, and must be parsed back into reasons.
    private static let stored: [any Catalogue] = [
        Reasons.endings, Reasons.incidents, Reasons.notifierFailures, Reasons.steps,
    ]

    private let declarations = catalogues.flatMap(\.declarations)

    @Test func `hold every reason that the sources declare`() throws {
        let sources = URL(filePath: #filePath + "/../../../Sources").standardized
        let paths = try FileManager.default.subpathsOfDirectory(atPath: sources.path)
        let type = "(?:Plain(?:ProblemType|Sentence)|(?:ProblemType|Sentence)<[^>]+>)"
        // This matches declarations such as `let x = Sentence<Int>("code"`, and captures the code.
        let declaration = try NSRegularExpression(
            pattern: #"(?m)^ *[a-z].* \#(type)\(\s*"([^"]+)""#
        )
        var declared: [String] = []
        for path in paths where path.hasSuffix(".swift") {
            let text = try NSString(
                contentsOf: sources.appending(path: path),
                encoding: String.Encoding.utf8.rawValue
            )
            let found = declaration.matches(
                in: text as String,
                range: NSRange(location: 0, length: text.length)
            )
            declared += found.map { text.substring(with: $0.range(at: 1)) }
        }
        #expect(Set(declared).symmetricDifference(declarations.map(\.code)) == [])
    }

    @Test func `have each code once, in small letters and hyphens`() {
        let byCode = Dictionary(grouping: declarations, by: \.code)
        #expect(byCode.filter { $1.count > 1 }.keys.sorted() == [])
        #expect(byCode.keys.filter { $0.wholeMatch(of: /[a-z0-9]+(-[a-z0-9]+)*/) == nil } == [])
    }

    @Test func `read each stored sentence back as the reason that wrote it`() {
        let samples: [String: Value] = ["number": 3, "duration": "1h30m"]
        for catalogue in Self.stored {
            let reader = StoredSentences(of: catalogue)
            for declaration in catalogue.declarations {
                var values: [String: Value] = [:]
                for (name, type) in declaration.values {
                    values[name] = samples[type.typeName] ?? .string("some \(name)")
                }
                let written = declaration.reason(with: values)
                #expect(reader.reason(parsing: written.text) == written)
            }
        }
    }

    @Test func `are what the reference says`() throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // One line for each code keeps the file readable in a diff.
        let lines = try declarations.sorted { $0.code < $1.code }.map {
            "  \"\($0.code)\": " + String(decoding: try encoder.encode(Entry($0)), as: UTF8.self)
        }
        try expectGolden(
            "{\n\(lines.joined(separator: ",\n"))\n}\n",
            named: "../../../docs/reference/reasons.json"
        )
    }

    /// What the reference says of one code.
    private struct Entry: Encodable {
        let sentence: String
        let hint: String?
        /// The type of each value, by its name.
        let values: [String: String]

        init(_ declaration: Declaration) {
            sentence = declaration.wording.text
            hint = declaration.hint.text.isEmpty ? nil : declaration.hint.text
            values = Dictionary(
                uniqueKeysWithValues: declaration.values.map { ($0.name, $0.type.typeName) }
            )
        }
    }
}
