package import Fields
package import Vocabulary

/// One input document of `rota apply`: a spec and the envelope fields around it.
package struct Manifest: Equatable, Sendable {
    /// What a manifest is about, as its `kind` says.
    package enum Subject: CaseIterable, Hashable, Sendable {
        /// The settings of the tenant that it is applied to.
        case tenant
        case object(ManifestKind)

        /// All subjects in dependency order: each comes after those that it may depend on.
        package static let allCases = [Self.tenant] + ManifestKind.allCases.map(Self.object)
        /// The default subject, for a manifest without a `kind`.
        package static let standard = Self.object(.job)

        package init?(kindName: String) {
            guard let subject = Self.allCases.first(where: { $0.kindName == kindName }) else {
                return nil
            }
            self = subject
        }

        package var kindName: String {
            switch self {
            case .tenant: "tenant"
            case .object(let kind): kind.rawValue
            }
        }
    }

    /// What applying manifests does to one object.
    package enum Action: String, CaseIterable, Sendable {
        case create
        case update
        case unchanged
        /// The object is pruned, because no manifest names it.
        case delete
    }

    /// The fields that people write.
    package enum Key: String, CaseIterable, Sendable {
        case kind, name, pause, set, spec, tenant, version
        case tenantDefaults = "tenant_defaults"
        case renamedFrom = "renamed_from"
    }

    /// The schema of a manifest; `kind` is required in every variant except a job's.
    package static let shape = Shape.variants(
        key: Key.kind.rawValue,
        Subject.allCases.map { Shape.Variant(word: $0.kindName, fields: $0.fields) }
    )

    /// The maximum total JSON size of the manifests of one apply, which form one request body.
    package static let applyBytes = 4 << 20

    package let subject: Subject
    /// The name; only a tenant's manifest may omit it.
    package let name: String?
    /// The raw spec, which is validated later according to its kind.
    package let spec: Value
    /// The version that a change is based on.
    package var version: Version?
    /// The pause to give a job; `nil` leaves its pause unchanged.
    package var pause: Pause?
    package var takesTenantDefaults = true
    /// The named group in which the object is applied and pruned; `nil` uses that of the request.
    package var applySet: String?
    /// The name of the job to rename, if no job has this manifest's name yet.
    package var formerName: String?

    package init(_ subject: Subject, name: String?, spec: Value) {
        self.subject = subject
        self.name = name
        self.spec = spec
    }

    /// The kind and name, as in `job/etl`; just `tenant` for a tenant, since an apply has only one.
    package var title: String {
        subject == .tenant ? subject.kindName : "\(subject.kindName)/\(name ?? "")"
    }

    /// Returns the spec with the applicable tenant defaults filled in.
    ///
    /// `present` is the stored object that this manifest updates, if any.
    package func spec(under settings: TenantSpec, replacing present: ObjectRecord?) -> Value {
        guard subject == .object(.job), takesTenantDefaults else { return spec }
        return settings.completing(spec, replacing: present)
    }
}

extension Manifest.Subject {
    var fields: [FieldDescription] {
        Manifest.Key.allCases.compactMap(field)
            + ObjectDocument.readOnlyFields.map {
                FieldDescription($0, .data, help: "Set by the cluster; ignored on input.")
            }
    }

    private func field(_ key: Manifest.Key) -> FieldDescription? {
        let isRequired =
            key == .spec || (key == .kind && self != .standard) || (key == .name && self != .tenant)
        func field(_ shape: Shape, _ help: String) -> FieldDescription {
            FieldDescription(key.rawValue, shape, isRequired ? .required : .optional, help: help)
        }
        let name = Shape.text(bytes: ObjectKey.nameBytes)
        return switch (key, self) {
        case (.kind, _): field(.word([kindName]), "The kind of object; `job` by default.")
        case (.name, .tenant):
            field(name, "The tenant that this manifest is for; empty allows any.")
        case (.name, .object):
            field(name, "The name: `a-z`, `0-9`, and `._/-` after the first character.")
        case (.spec, .tenant): field(spec, "The tenant's settings.")
        case (.spec, .object): field(spec, "The definition of the \(kindName).")
        case (.tenant, _): field(name, "The only tenant that this manifest may be applied to.")
        case (.version, .object):
            field(
                .integer(0...Int.max),
                "Apply only if the object still has this version; 0 means only if it is new."
            )
        case (.set, .object):
            field(name, "The set that the object belongs to, as with `rota apply --set`.")
        case (.pause, .object(.job)):
            field(Pause.manifestFormat.shape, "Pauses the job, unless it is paused already.")
        case (.tenantDefaults, .object(.job)):
            field(.flag, "With `false`, the tenant's defaults add nothing to `spec`.")
        case (.renamedFrom, .object(.job)):
            field(
                name,
                """
                The job's former name. The job with that name is renamed to `name`, unless a job \
                called `name` already exists.
                """
            )
        case (.version, _), (.set, _), (.pause, _), (.tenantDefaults, _), (.renamedFrom, _): nil
        }
    }
}
