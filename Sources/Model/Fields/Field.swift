package import Vocabulary

/// Ties a name in a document to a property of `Owner`.
///
/// The field's default is the value that the property has in ``Document/blank``. Encoding omits a
/// field that has its default value.
package struct Field<Owner: Document>: Sendable {
    package typealias Path<Content> = any WritableKeyPath<Owner, Content> & Sendable
    /// A closure that checks or completes a partly decoded document.
    package typealias Rule = @Sendable (inout Owner, MappingMembers<Owner>) -> Void

    package private(set) var description: FieldDescription
    /// The key path that identifies the field in code; `nil` if it has no property of its own.
    let path: (any PartialKeyPath<Owner> & Sendable)?
    /// Decodes a value into the owner; returns whether it succeeded.
    let read: @Sendable (Value, inout Owner, DocumentLocation) -> Bool
    /// Encodes the field; returns `nil` if the owner has no value for it.
    private(set) var write: @Sendable (Owner) -> Value?
    private(set) var isEncoded: @Sendable (Owner) -> Bool
    /// The condition for decoding the field; `nil` if it is decoded whenever it is present.
    private(set) var readCondition: (@Sendable (MappingMembers<Owner>) -> Bool)?
    private(set) var missingError: Reason?
    /// Whether `null` is passed to the field's format, rather than treated as an omission.
    private(set) var readsNull = false
    /// The rules that run after the field is processed, whether or not it is present.
    private(set) var rules: [Rule] = []
}

extension Field {
    /// Creates a field with a default.
    ///
    /// `narrowed` supplies the format for decoding, if that depends on earlier fields.
    package init<Content: Equatable & Sendable>(
        _ name: String,
        _ path: Path<Content>,
        _ format: Format<Content>,
        _ traits: Set<FieldTrait> = [],
        help: String,
        example: Value? = nil,
        narrowed: (@Sendable (Owner) -> Format<Content>)? = nil
    ) {
        let defaultValue = Owner.blank[keyPath: path]
        let encoded = format.write(defaultValue)
        let isEmpty = encoded == "" || encoded == .array([]) || encoded == .object([:])
        self.init(
            description: .init(name, format.shape, traits: traits, help: help, example: example),
            path: path,
            read: { value, owner, location in
                guard let content = (narrowed?(owner) ?? format).read(value, location) else {
                    return false
                }
                owner[keyPath: path] = content
                return true
            },
            write: { format.write($0[keyPath: path]) },
            isEncoded: { $0[keyPath: path] != defaultValue }
        )
        description.defaultValue = isEmpty || encoded == .null ? nil : encoded
    }

    /// Creates a field without a default, whose property is `nil` when it is omitted.
    ///
    /// `narrowed` supplies the format for decoding, if that depends on earlier fields.
    package init<Content: Sendable>(
        _ name: String,
        _ path: Path<Content?>,
        _ format: Format<Content>,
        _ traits: Set<FieldTrait> = [],
        help: String,
        example: Value? = nil,
        narrowed: (@Sendable (Owner) -> Format<Content>)? = nil
    ) {
        self.init(
            description: .init(name, format.shape, traits: traits, help: help, example: example),
            path: path,
            read: { value, owner, location in
                guard let content = (narrowed?(owner) ?? format).read(value, location) else {
                    return false
                }
                owner[keyPath: path] = content
                return true
            },
            write: { $0[keyPath: path].map(format.write) },
            isEncoded: { _ in true }
        )
    }

    package var name: String { description.name }

    /// Returns the field's encoded value for `owner`, or `nil` if the field is omitted.
    package func encoded(in owner: Owner) -> Value? { isEncoded(owner) ? write(owner) : nil }

    /// Returns a copy whose omission is an error; `advice` says what to write.
    package func required(write advice: String? = nil) -> Self {
        modified(markedRequired) { $0.missingError = Reasons.validation.fieldMissing(advice) }
    }

    /// A copy that is always encoded, and is described as required.
    ///
    /// Unlike with ``required(write:)``, no error is reported if it is omitted.
    package var markedRequired: Self {
        var field = encoded { _ in true }
        field.description.presence = .required
        field.description.defaultValue = nil
        return field
    }

    /// A copy that is optional on input but always encoded, as `null` if its property is `nil`.
    package var alwaysEncoded: Self {
        var field = encoded { _ in true }
        field.write = { write($0) ?? .null }
        return field
    }

    /// A copy that treats `null` as a value rather than as an omission.
    package var readingNull: Self { modified(self) { $0.readsNull = true } }

    package func with(_ traits: Set<FieldTrait>) -> Self {
        modified(self) { $0.description.traits.formUnion(traits) }
    }

    /// Returns a copy that is one of several mutually exclusive fields.
    ///
    /// In a document that also has the field named `other`, this one does not count as a choice and
    /// is not decoded, so the two do not conflict.
    package func alternative(unless other: String? = nil) -> Self {
        modified(self) { $0.description.presence = .alternative(unless: other) }
    }

    /// Returns a copy that records how its format's short `form` expands to a mapping.
    package func shortened(to form: ShortForm) -> Self {
        modified(self) { $0.description.shortForm = form }
    }

    /// Returns a copy that is suggested when a user writes one of `synonyms`, which stay invalid.
    package func known(as synonyms: String...) -> Self {
        modified(self) { $0.description.synonyms = synonyms }
    }

    /// Returns a copy that is encoded exactly when `condition` holds, even at its default.
    package func encoded(if condition: @escaping @Sendable (Owner) -> Bool) -> Self {
        modified(self) { $0.isEncoded = condition }
    }

    /// Returns a copy that decoding ignores unless `condition` holds.
    package func read(if condition: @escaping @Sendable (MappingMembers<Owner>) -> Bool) -> Self {
        modified(self) { $0.readCondition = condition }
    }

    /// Returns a copy with a `rule` that completes the document after this field is processed.
    package func then(_ rule: @escaping Rule) -> Self {
        modified(self) { $0.rules.append(rule) }
    }

    /// Returns a copy with a `check` that validates it against the earlier fields.
    package func checked(
        _ check: @escaping @Sendable (Owner, MappingMembers<Owner>) -> Void
    ) -> Self {
        then { owner, members in
            if members.location.context.collectsErrors { check(owner, members) }
        }
    }

    /// Converts this to a field of `Outer`, which keeps an `Owner` at `part`.
    package func within<Outer>(_ part: Field<Outer>.Path<Owner>) -> Field<Outer> {
        var outer = Field<Outer>(
            description: description,
            path: nil,
            read: { value, outer, location in read(value, &outer[keyPath: part], location) },
            write: { write($0[keyPath: part]) },
            isEncoded: { isEncoded($0[keyPath: part]) }
        )
        outer.missingError = missingError
        outer.readsNull = readsNull
        if let readCondition { outer = outer.read { readCondition(MappingMembers($0)) } }
        for rule in rules { outer = outer.then { rule(&$0[keyPath: part], MappingMembers($1)) } }
        return outer
    }
}
