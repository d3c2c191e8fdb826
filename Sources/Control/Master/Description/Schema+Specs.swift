// Specs and manifests in the API's description, as their tables of fields say them.

internal import API
internal import Fields
internal import Manifests
internal import MemberAPI
internal import Vocabulary

extension Schema {
    private static let writer = JSONSchema(for: .describing, texts: .ofManifests)

    static let jobSpec = spec(of: .object(.job))
    static let calendarSpec = spec(of: .object(.calendar))
    static let tenantSpec = spec(of: .tenant)

    /// The fields of every kind; which `spec` goes with which `kind` is told by their names.
    static let manifest = named(
        "Manifest",
        Schema(
            fields: Manifest.shape.mergedFields.map { field in
                let isSpec = field.name == Manifest.Key.spec.rawValue
                return (
                    field.presence == .required ? field.name : "\(field.name)?",
                    isSpec ? anySpec : Schema(writer.value(of: field))
                )
            }
        )
    )

    private static var anySpec: Schema {
        let specs = Manifest.Subject.allCases.map(spec)
        return .any(of: specs).saying("That of its kind, such as JobSpec for a job.")
    }

    /// The same serves requests, merge patches and answers, so it requires no field.
    static func spec(of subject: Manifest.Subject) -> Schema {
        Schema(subject.specInAPI)
    }

    /// The term that means what a field of a job does.
    static func ofJob(_ path: PartialKeyPath<JobSpec>) -> Schema {
        let name = JobSpec.name(of: path)
        return Schema(JobSpec.table.descriptions.first { $0.name == name }.map(writer.value) ?? [:])
    }
}
