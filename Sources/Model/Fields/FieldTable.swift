package import Vocabulary

/// The fields of an `Owner`, in the order in which they are decoded, reported and shown.
package struct FieldTable<Owner: Document>: Sendable {
    /// How to report a document that does not have exactly one of its alternatives.
    private struct Choice {
        let noun: String
        let reportMissing: @Sendable (MappingMembers<Owner>) -> Void
    }

    package private(set) var fields: [Field<Owner>] { didSet { index = FieldIndex(fields) } }
    private var index: FieldIndex
    /// The names that the mapping accepts, with suggestions for those that it does not.
    package private(set) var known: KnownNames
    private var requiredNames: [String] = []
    private var choice: Choice?
    private var rules: [Field<Owner>.Rule] = []

    /// Creates a table of the fields in all `groups`; one long list would be slow to compile.
    package init(_ groups: [Field<Owner>]...) {
        fields = groups.flatMap(\.self)
        index = FieldIndex(fields)
        known = KnownNames(of: index.descriptions)
    }

    // MARK: Rules for the whole document

    /// Returns a copy in which these fields must be present and not empty.
    package func requiring(_ paths: [PartialKeyPath<Owner>]) -> Self {
        var table = self
        table.requiredNames = paths.map(name)
        table.fields = fields.map { table.requiredNames.contains($0.name) ? $0.markedRequired : $0 }
        return table
    }

    /// Returns a copy that requires exactly one of its alternatives.
    ///
    /// `noun` names the document in the error for two alternatives, and `reportMissing` reports
    /// that it has none.
    package func choosing(
        for noun: String,
        ifNone reportMissing: @escaping @Sendable (MappingMembers<Owner>) -> Void
    ) -> Self {
        modified(self) { $0.choice = Choice(noun: noun, reportMissing: reportMissing) }
    }

    /// Returns a copy with a `rule` that completes the document after its last field.
    package func then(_ rule: @escaping Field<Owner>.Rule) -> Self {
        modified(self) { $0.rules.append(rule) }
    }

    /// Returns a copy that rejects each of `names` with `advice`, not with the valid fields.
    package func redirecting(_ names: String..., advice: (String) -> Reason) -> Self {
        var table = self
        for name in names { table.known.advice[name] = advice(name) }
        return table
    }

    /// Returns a copy that answers an unknown name with the `common` fields, and then the `others`
    /// under their headings.
    package func grouping(common: [String], _ others: [String: [String]]) -> Self {
        assert(common.allSatisfy(known.contains), "\(common) are not all fields")
        let groups = others.sorted { $0.key > $1.key }.map { heading, names in
            "\(heading) (\(names.filter { !common.contains($0) }.joined(separator: ", ")))"
        }
        return modified(self) { $0.known.groups = (common, groups.joined(separator: "; ")) }
    }

    /// Returns a copy with a `check` of the whole document, run only if errors are collected.
    package func checked(
        _ check: @escaping @Sendable (Owner, MappingMembers<Owner>) -> Void
    ) -> Self {
        then { owner, members in
            if members.location.context.collectsErrors { check(owner, members) }
        }
    }

    package func without(_ paths: [PartialKeyPath<Owner>]) -> Self {
        let names = paths.map(name)
        var table = Self(fields.filter { !names.contains($0.name) })
        table.requiredNames = requiredNames
        table.choice = choice
        table.rules = rules
        return table
    }

    // MARK: Describing, encoding and decoding

    package var names: [String] { descriptions.map(\.name) }

    package func names(with trait: FieldTrait) -> [String] {
        descriptions.filter { $0.traits.contains(trait) }.map(\.name)
    }

    package var descriptions: [FieldDescription] { index.descriptions }

    func name(of path: PartialKeyPath<Owner>) -> String {
        let name = index.name(of: path)
        assert(name != nil, "\(path) is not a field")
        return name ?? ""
    }

    /// The table's format, which rejects a mapping that lacks a required field, or does not have
    /// exactly one of its mutually exclusive fields.
    package var format: Format<Owner> {
        Format(.mapping(descriptions)) { value, location in
            guard let given = location.members(of: value, known: known) else { return nil }
            var owner = Owner.blank
            return read(given, at: location, into: &owner) ? owner : nil
        } write: {
            write($0)
        }
    }

    /// Encodes `owner` as a mapping, without the fields that are to be omitted.
    package func write(_ owner: Owner) -> Value {
        var members: [String: Value] = [:]
        for field in fields where field.isEncoded(owner) {
            if let value = field.write(owner) { members[field.name] = value }
        }
        return .object(members)
    }

    /// Decodes `value`, continuing after errors to collect them all; `nil` if it is not a mapping.
    ///
    /// - Returns: `defaults` updated with the decoded fields, and whether all required ones are
    ///   present.
    package func read(
        _ value: Value,
        at location: DocumentLocation,
        over defaults: Owner = .blank
    ) -> (document: Owner, isWhole: Bool)? {
        guard let given = location.members(of: value, known: known) else { return nil }
        var owner = defaults
        let isWhole = read(given, at: location, into: &owner)
        return (owner, isWhole)
    }

    /// Decodes the members `given` in place, and returns whether all required ones are present.
    private func read(
        _ given: [String: Value],
        at location: DocumentLocation,
        into owner: inout Owner
    ) -> Bool {
        var members = MappingMembers<Owner>(given, at: location)
        members.require(names: requiredNames)
        let positions = index.indicesToProcess(for: given.keys)
        let chosen = choice.flatMap { choose(among: members, at: positions, $0) }
        var isComplete = choice == nil || chosen != nil
        for position in positions {
            let field = fields[position]
            let isChosen = field.description.isAlternative && field.name == chosen
            let mayBeRead = isChosen || !field.description.isAlternative
            let isRequired = isChosen || field.description.presence == .required
            if let value = field.readsNull ? given[field.name] : members[field.name] {
                let shouldRead = mayBeRead && (field.readCondition?(members) ?? true)
                let isRead = shouldRead && field.read(value, &owner, members.location[field.name])
                if !isRead { members.unread.append(field.name) }
            } else if let missingError = field.missingError {
                members.location[field.name].report(missingError)
            }
            if isRequired, !members.isRead(field.name) { isComplete = false }
            for rule in field.rules { rule(&owner, members) }
        }
        for rule in rules { rule(&owner, members) }
        return isComplete
    }

    /// Returns the name of the only alternative present, or reports an error and returns `nil`.
    private func choose(
        among members: MappingMembers<Owner>,
        at positions: [Int],
        _ choice: Choice
    ) -> String? {
        var chosen: String?
        for position in positions {
            let field = index.descriptions[position]
            guard case .alternative(unless: let other) = field.presence, members[field.name] != nil
            else { continue }
            if let other, members[other] != nil { continue }  // It only accompanies `other`.
            if let chosen {
                members.location[field.name]
                    .report(Reasons.fields.twoChoices(choice.noun, chosen))
                return nil
            }
            chosen = field.name
        }
        if chosen == nil { choice.reportMissing(members) }
        return chosen
    }
}
