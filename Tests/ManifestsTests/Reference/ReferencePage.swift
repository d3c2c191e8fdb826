// The pages of docs/reference, as Markdown.

import Fields
import Vocabulary

@testable import Manifests

/// The page of one kind of manifest, or of what all have in common.
struct ReferencePage {
    /// The fields of one mapping below `spec`.
    private struct Section {
        let path: String
        /// The field that holds it.
        let holder: FieldDescription
        let fields: [FieldDescription]

        var address: String {
            "#" + path.lowercased().filter { $0.isLetter || $0.isNumber || $0 == "_" }
        }
    }

    private static let notice =
        "<!-- Generated from the tables of fields, such as JobSpec+Fields.swift, by "
        + "`make generated`. Do not edit. -->"

    private var sections: [Section] = []
    /// Whether to mark traits; those of a tenant's defaults describe a job, not the tenant.
    private var showsTraits = true

    static func text(of subject: Manifest.Subject) -> String {
        var page = Self()
        page.showsTraits = subject != .tenant
        page.collect(subject.spec.fields, below: "")
        let blocks =
            [
                notice,
                "# \(subject.kindName.prefix(1).uppercased() + subject.kindName.dropFirst())",
                subject.introduction, fenced(subject.example), "## Fields of `spec`",
                "[Manifest](manifest.md) lists the fields outside `spec`, and "
                    + "[Manifest syntax](README.md) says how values are written.",
            ] + page.legend(of: subject.spec.allFields) + page.table(of: subject.spec.mergedFields)
            + variants(of: subject.spec) + page.sections.flatMap { page.blocks(of: $0, subject) }
        return (blocks + (subject == .object(.job) ? scopes : [])).joined(separator: "\n\n") + "\n"
    }

    /// The section that says which kinds of start and task obey each field of a job.
    private static var scopes: [String] {
        // Names the kinds, or the exceptions if there are at most two.
        func words<Kind: CaseIterable & RawRepresentable<String>>(_ kinds: Set<Kind>) -> String {
            let others = Kind.allCases.filter { !kinds.contains($0) }.map(\.rawValue)
            if others.count > 2 {
                return Kind.allCases.filter(kinds.contains).map(\.rawValue).joined(separator: ", ")
            }
            return others.isEmpty ? "all" : "all but " + others.joined(separator: ", ")
        }
        let all = JobSpec.rows.map { (field: $0.field.name, scope: $0.scope) }
        let rows = all.filter { TaskKind(rawValue: $0.field) == nil }.map {
            field,
            scope in
            [field.code, words(scope.starts), words(scope.tasks), scope.remark]
        }
        let starts = StartKind.allCases.map(\.rawValue).listed(with: "and")
        return [
            "## Where fields apply",
            "The kinds of start are \(starts). A job that sets a field elsewhere is refused, "
                + "or is saved with a warning.",
            table(["field", "starts that obey it", "tasks that obey it", "remark"], rows),
        ]
    }

    /// The page of the fields around `spec`.
    static var ofManifests: String {
        let all = Manifest.shape.mergedFields
        // Fields of free-form data are those of API responses, which a manifest ignores.
        let passedOver = all.filter { if case .data = $0.shape { true } else { false } }.map(\.name)
        let own = all.filter { !passedOver.contains($0.name) }
        var page = Self()
        page.collect(own.filter { $0.name != Manifest.Key.spec.rawValue }, below: "")
        let subjects = Manifest.Subject.allCases
        let pages = subjects.map { "[\($0.kindName)](\($0.kindName).md)" }.listed(with: "or")
        let rows = own.flatMap { page.rows(ofEnvelope: $0, pages: pages) }
        let blocks =
            [
                notice, "# Manifest", "A manifest says what one thing is to be: a \(pages).",
                table(["field", "of", "takes", "meaning"], rows),
                "A manifest may also have what the API's answers have, which is ignored: "
                    + "\(passedOver.map(\.code).listed(with: "and")).",
            ] + page.sections.flatMap { page.blocks(of: $0, nil) }
        return blocks.joined(separator: "\n\n") + "\n"
    }

    // MARK: Sections

    /// Gives each mapping a section where it is met first.
    private mutating func collect(_ fields: [FieldDescription], below prefix: String) {
        for field in fields { collect(field.shape, of: field, at: prefix + field.name) }
    }

    private mutating func collect(_ shape: Shape, of holder: FieldDescription, at path: String) {
        for choice in shape.choices {
            if case .list(let entry, count: _) = choice {
                collect(entry, of: holder, at: "\(path)[]")
            } else if case .map(let entry, count: _) = choice {
                collect(entry, of: holder, at: "\(path).NAME")
            } else if !choice.fields.isEmpty, section(of: choice.fields) == nil {
                sections.append(Section(path: path, holder: holder, fields: choice.fields))
                collect(choice.fields, below: "\(path).")
            }
        }
    }

    /// The section with these fields; mappings with equal names and help texts share one.
    private func section(of fields: [FieldDescription]) -> Section? {
        sections.first {
            $0.fields.map { [$0.name, $0.help] } == fields.map { [$0.name, $0.help] }
        }
    }

    private func blocks(of section: Section, _ subject: Manifest.Subject?) -> [String] {
        // A nested mapping gets a subheading; the key of a map does not count as nesting.
        let level = section.path.replacing(".NAME", with: "").contains(".") ? "###" : "##"
        let task = subject == .object(.job) ? TaskKind(rawValue: section.path) : nil
        let introduction = [section.holder.help, task?.furtherReading].compactMap(\.self)
        return ["\(level) \(section.path.code)", introduction.joined(separator: " ")]
            + (task.map { [Self.fenced($0.example)] } ?? []) + table(of: section.fields)
    }

    /// The table of the fields that each variant requires and allows; equal rows are merged.
    private static func variants(of shape: Shape) -> [String] {
        guard case .variants(let key, let variants) = shape else { return [] }
        let common = shape.fields.map(\.name).filter { name in
            variants.allSatisfy { $0.fields.contains { $0.name == name } }
        }
        // Each variant has two cells: its required fields, and its own optional ones.
        let cells = variants.map { variant in
            let fields = variant.fields.filter { $0.name != key }
            return [
                fields.filter { $0.presence == .required },
                fields.filter { $0.presence != .required && !common.contains($0.name) },
            ].map { $0.map(\.name.code).joined(separator: ", ") }
        }
        let rows = zip(variants, cells).grouped(by: \.1).map { group in
            [group.map(\.0.word.code).joined(separator: ", ")] + group[0].1
        }
        return [
            "## Fields by \(key.code)",
            "Every \(key) may have \(common.filter { $0 != key }.map(\.code).listed(with: "and")).",
            table([key.code, "requires", "may also have"], rows),
        ]
    }

    // MARK: Tables

    private func table(of fields: [FieldDescription]) -> [String] {
        let rows = fields.map { field in
            let standard =
                field.presence == .required ? "*required*" : field.defaultValue?.inline.code
            return [field.name.code, takes(field), standard ?? "", meaning(of: field)]
        }
        return Self.choice(among: fields)
            + [Self.table(["field", "takes", "default", "meaning"], rows)]
    }

    /// The rows of a field outside `spec`: one for each help text that it has in some kinds.
    private func rows(ofEnvelope field: FieldDescription, pages: String) -> [[String]] {
        guard case .variants(let key, let variants) = Manifest.shape else { return [] }
        if field.name == key { return [[key.code, "all", takes(field), meaning(of: field)]] }
        if field.name == Manifest.Key.spec.rawValue {
            return [[field.name.code, "all", "a mapping", "*Required.* The fields of a \(pages)."]]
        }
        let uses = variants.compactMap { variant in
            variant.fields.first { $0.name == field.name }.map { (word: variant.word, field: $0) }
        }
        return uses.grouped(by: \.field.help).map { group in
            let others = variants.map(\.word).filter { !group.map(\.word).contains($0) }
            // Name the kinds that have this text, or write "all", or "all but" the only exception.
            let kinds =
                others.count > 1
                ? group.map(\.word).listed(with: "and")
                : (["all"] + others).joined(separator: " but ")
            let field = group[0].field
            let mark = field.presence == .required ? "*Required.* " : ""
            return [field.name.code, kinds, takes(field), mark + meaning(of: field)]
        }
    }

    private func takes(_ field: FieldDescription) -> String {
        field.shape.words { section(of: $0)?.address ?? "" }
    }

    private func meaning(of field: FieldDescription) -> String {
        let example = field.example.map { "Example: \($0.inline.code)" }
        let marks = traits(of: [field]).map(\.mark).joined(separator: ", ")
        return [field.help, example, marks.isEmpty ? nil : "*(\(marks))*"].compactMap(\.self)
            .joined(separator: " ")
    }

    /// The paragraph that says which of `fields` exclude each other, if any do.
    private static func choice(among fields: [FieldDescription]) -> [String] {
        let alternatives = fields.filter { ![.optional, .required].contains($0.presence) }
        guard !alternatives.isEmpty else { return [] }
        let exceptions = alternatives.compactMap { field -> String? in
            guard case .alternative(let other?) = field.presence else { return nil }
            return " You can combine \(other.code) with \(field.name.code)."
        }
        let names = alternatives.map(\.name.code).listed(with: "or")
        return ["Write exactly one of \(names).\(exceptions.joined())"]
    }

    private func legend(of fields: [FieldDescription]) -> [String] {
        let lines = traits(of: fields).map { "- *(\($0.mark))*: \($0.meaning)" }
        return lines.isEmpty ? [] : [lines.joined(separator: "\n")]
    }

    private func traits(of fields: [FieldDescription]) -> [(mark: String, meaning: String)] {
        FieldTrait.allCases.filter { trait in
            showsTraits && fields.contains { $0.traits.contains(trait) }
        }
        .compactMap(\.note)
    }

    private static func table(_ heads: [String], _ rows: [[String]]) -> String {
        func line(_ cells: [String]) -> String {
            "| \(cells.map { $0.replacing("|", with: #"\|"#) }.joined(separator: " | ")) |"
        }
        let rule = "|" + String(repeating: "---|", count: heads.count)
        return ([line(heads), rule] + rows.map(line)).joined(separator: "\n")
    }

    private static func fenced(_ yaml: String) -> String { "```yaml\n\(yaml)\n```" }
}

extension FieldTrait {
    /// The mark and its explanation, or `nil` if writers of manifests need not know the trait.
    fileprivate var note: (mark: String, meaning: String)? {
        switch self {
        case .tenantDefault: ("tenant", "a [tenant](tenant.md#defaults) may give a default for it.")
        case .declarableByCode:
            (
                "code",
                "an application's [code may declare it](details/workers.md)."
            )
        case .secret:
            (
                "secret",
                "it may name a file on the nodes, or be [encrypted](../jobs/channels.md)."
            )
        case .scheduling, .writableInApp, .keepsEncryptedValues: nil
        }
    }
}

extension Sequence {
    /// Those with the same `key` together, in the order of the first of each.
    fileprivate func grouped<Key: Equatable>(by key: (Element) -> Key) -> [[Element]] {
        reduce(into: []) { groups, element in
            if let index = groups.firstIndex(where: { key($0[0]) == key(element) }) {
                groups[index].append(element)
            } else {
                groups.append([element])
            }
        }
    }
}
