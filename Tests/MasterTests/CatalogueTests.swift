// All reasons that a member can give, and their page in the reference.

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
    private static let stored: [any Catalogue] = [
        Reasons.endings, Reasons.incidents, Reasons.notifierFailures, Reasons.steps,
    ]

    private let declarations = catalogues.flatMap(\.declarations)

    @Test func `hold every reason that the sources declare`() throws {
        let sources = URL(filePath: #filePath + "/../../../Sources").standardized
        let paths = try FileManager.default.subpathsOfDirectory(atPath: sources.path)
        let type = "(?:Plain(?:ProblemType|Sentence)|(?:ProblemType|Sentence)<[^>]+>)"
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
        var page = Self.introduction
        for catalogue in Self.catalogues {
            page += "\n## \(Self.title(of: catalogue))\n\n"
            page += "| code | values | sentence |\n|---|---|---|\n"
            page += catalogue.declarations.map(Self.row).joined()
        }
        try expectGolden(page, named: "../../../docs/reference/reasons.md")
    }

    /// `Edit refusals` for `EditProblems`.
    private static func title(of catalogue: any Catalogue) -> String {
        let name = "\(type(of: catalogue))"
        return name.prefix(1)
            + name.dropFirst().map { $0.isUppercase ? " \($0.lowercased())" : "\($0)" }.joined()
    }

    private static func row(_ declaration: Declaration) -> String {
        let values = declaration.values.map { "`\($0.name)`: \($0.type.typeName)" }
        let texts = [declaration.wording.text, declaration.hint.text].filter { !$0.isEmpty }
            .map { "`\($0.replacing("|", with: "\\|"))`" }
        let cells = [
            "`\(declaration.code)`", values.joined(separator: ", "),
            texts.joined(separator: "<br>Hint: "),
        ]
        return "| \(cells.joined(separator: " | ")) |\n"
    }

    private static let introduction = """
        # Reasons

        Every code that [the API](api.md#reasons) answers, with its values and its sentence. A \
        code keeps its meaning and its values in later
        releases; its sentence may change. This page is generated from the catalogues in the \
        sources.

        An `instant` is RFC 3339, a `duration` is written as `1h30m`, and a `reason` has `code`, \
        `values` and `text` itself. An `optional` value may be
        left out. In a sentence, `{name}` stands for a value, and `[[this||that]]` for the first \
        choice whose values are there, or for nothing.

        """
}
