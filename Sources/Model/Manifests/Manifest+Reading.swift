// Decoding and encoding of a manifest's envelope: the fields around its spec.

internal import Fields
package import Vocabulary

extension Manifest {
    /// The top-level field names that a manifest of any kind may have.
    package static let knownNames = Key.allCases.map(\.rawValue) + ObjectDocument.readOnlyFields

    /// Decodes the `item` at `pointer`, except for its spec.
    ///
    /// - Parameters:
    ///   - item: A mapping; read-only fields that the cluster writes are ignored.
    ///   - tenant: The tenant that the manifest is applied to.
    ///   - time: When it is applied: a pause begins then, unless it has ended.
    ///   - pointer: The manifest's location in the request.
    /// - Throws: The first error in the manifest.
    package init(
        _ item: Value,
        for tenant: String,
        from time: Instant,
        at pointer: String
    ) throws(Problem) {
        let item = Self.removingEmptyTenantName(from: item)
        let envelope = Envelope(item: item, pointer: pointer)
        try item.rejectUnknownMembers(Self.knownNames, at: pointer)
        let subject = Subject(of: item)
        for key in Self.keysOfTenant(in: subject) { try envelope.require(key, isTenant: tenant) }
        let name = item[Key.name]?.string
        guard name != nil || subject == .tenant else {
            throw Problems.manifests.manifestMalformed()
        }
        let version = try envelope.version()
        guard let subject else { throw envelope.unknownKind }
        try envelope.rejectFields(notOf: subject)
        self.init(subject, name: name, spec: item[Key.spec] ?? [:])
        self.version = version
        pause = try envelope.pause(from: time)
        takesTenantDefaults = try envelope.takesTenantDefaults()
        applySet = try envelope.applySet()
        formerName = try envelope.formerName()
    }

    static func tenant(namedIn item: Value) -> String? {
        let item = removingEmptyTenantName(from: item)
        return keysOfTenant(in: Subject(of: item)).compactMap { item[$0]?.string }.first
    }

    /// In a tenant's manifest, an empty name means the same as none: the tenant it is applied to.
    ///
    /// Exports write the empty name, because scripts rely on every item having one. Masters of
    /// 0.3.0 accept only the form without it.
    package static func removingEmptyTenantName(from item: Value) -> Value {
        guard Subject(of: item) == .tenant, item[Key.name] == "" else { return item }
        return item.removingMember(Key.name.rawValue)
    }

    /// Returns the fields in which a manifest of `subject` may name its tenant.
    private static func keysOfTenant(in subject: Subject?) -> [Key] {
        subject == .tenant ? [.tenant, .name] : [.tenant]
    }

    /// The manifest as a document, without the `tenant` field.
    package var encoded: Value {
        let members = Key.allCases.compactMap { key in value(of: key).map { (key.rawValue, $0) } }
        return .object(Dictionary(uniqueKeysWithValues: members))
    }

    private func value(of key: Key) -> Value? {
        switch key {
        case .kind: .string(subject.kindName)
        case .name: .string(name ?? "")
        case .pause: pause.map(Pause.manifestFormat.write)
        case .set: applySet.map(Value.string)
        case .renamedFrom: formerName.map(Value.string)
        case .spec: spec
        case .tenant: nil
        case .version: version.map { .integer($0.rawValue) }
        case .tenantDefaults: takesTenantDefaults ? nil : .bool(false)
        }
    }
}

extension Manifest.Subject {
    /// Reads the `kind` of `item`; returns `nil` if there is no such kind.
    package init?(of item: Value) {
        self.init(kindName: item[Manifest.Key.kind]?.string ?? Self.standard.kindName)
    }
}

extension Value {
    package subscript(key: Manifest.Key) -> Value? { self[key.rawValue] }
}

/// Reads the top-level fields of one manifest, and builds the errors for invalid ones.
private struct Envelope {
    private static let names = Dictionary(
        uniqueKeysWithValues: Manifest.Subject.allCases.map { ($0, $0.fields.map(\.name)) }
    )

    let item: Value
    let pointer: String

    var unknownKind: Problem {
        let others = ManifestKind.allCases.map(Manifest.Subject.object).filter { $0 != .standard }
        let words = ([.standard] + others).map(\.kindName)
        let kind = item[Manifest.Key.kind]?.string ?? ""
        let last = Manifest.Subject.tenant.kindName
        return fieldProblem(Problems.manifests.noSuchManifestKind(kind, words, last), at: .kind)
    }

    func require(_ key: Manifest.Key, isTenant tenant: String) throws(Problem) {
        guard let named = item[key], named != .string(tenant) else { return }
        let reason = Problems.manifests.forOtherTenant(named.string, tenant)
        throw Problems.manifests.manifestOfOtherTenant(reason).at(pointer(to: key), reason)
    }

    func rejectFields(notOf subject: Manifest.Subject) throws(Problem) {
        if subject == .object(.calendar), item[Manifest.Key.pause] != nil {
            throw Problems.manifests.pauseOnlyForJobs()
                .at(pointer(to: .pause), Problems.manifests.calendarNotPausable())
        }
        try item.rejectUnknownMembers(Self.names[subject] ?? [], at: pointer)
    }

    func version() throws(Problem) -> Version? {
        guard let value = given(.version) else { return nil }
        if let number = value.integer { return Version(number) }
        throw fieldProblem(Problems.manifests.versionNotANumber(), at: .version)
    }

    /// Decodes the pause, which begins at `time`; `nil` if it has ended by then.
    func pause(from time: Instant) throws(Problem) -> Pause? {
        guard let value = given(.pause) else { return nil }
        let pause = try DecodingContext.checked(at: pointer) {
            Pause.manifestFormat.read(value, $0[Manifest.Key.pause.rawValue])
        }
        return pause.end <= time ? nil : modified(pause) { $0.since = time }
    }

    func takesTenantDefaults() throws(Problem) -> Bool {
        guard let value = given(.tenantDefaults) else { return true }
        if let flag = value.bool { return flag }
        let reason = Reasons.validation.wrongValue(value.forDisplay, "true or false")
        throw fieldProblem(reason, at: .tenantDefaults)
    }

    func applySet() throws(Problem) -> String? {
        guard let value = given(.set) else { return nil }
        do {
            return try DecodingContext.result(at: pointer(to: .set)) {
                Format.applySet.read(value, $0)
            }
        } catch {
            throw Problem(error)
        }
    }

    func formerName() throws(Problem) -> String? {
        guard let value = given(.renamedFrom) else { return nil }
        guard let name = value.string, ObjectKey.isValid(name: name), value != given(.name) else {
            throw fieldProblem(Problems.renames.formerNameWrong(value.forDisplay), at: .renamedFrom)
        }
        return name
    }

    private func given(_ key: Manifest.Key) -> Value? { item[key] == .null ? nil : item[key] }

    private func fieldProblem(_ reason: Reason, at key: Manifest.Key) -> Problem {
        .invalid(reason, at: pointer(to: key))
    }

    private func pointer(to key: Manifest.Key) -> String { "\(pointer)/\(key.rawValue)" }
}
