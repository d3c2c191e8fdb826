import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A short form` {
    /// `template` takes a mapping or a name, but the name refers to a stored template and is no
    /// abbreviation of the mapping.
    private let fieldsWithoutShortForm: Set<String> = ["template"]

    @Test func `is declared wherever something else may stand for a mapping`() {
        let shapes = ManifestKind.allCases.map(\.shape) + [TenantSpec.format.shape]
        for field in shapes.flatMap(\.allFields) where !fieldsWithoutShortForm.contains(field.name)
        {
            let choices = field.shape.withoutFileReferences.choices
            let takesMappingOrOtherForm = choices.count > 1 && choices.contains(where: \.isMapping)
            #expect(takesMappingOrOtherForm == (field.shortForm != nil), "\(field.name)")
        }
    }

    @Test(arguments: ["a", ["a", "b"]] as [Value], [TaskKind.shell, .container])
    func `is read as the mapping that it is said to stand for`(after: Value, kind: TaskKind) throws
    {
        let short: Value = [kind.rawValue: "date", "retries": 3, "after": after]
        var long: [String: Value] = [:]
        for field in JobSpec.table.descriptions {
            // A job has only one task, so the fields of the other tasks are left out.
            let isOtherTask = TaskKind(rawValue: field.name) != nil && field.name != kind.rawValue
            guard let form = field.shortForm, !isOtherTask else { continue }
            long[field.name] = .object(form.members(of: try #require(short[field.name])))
        }
        #expect(try JobSpec(checking: .object(long)).encoded == short)
    }
}

extension Shape {
    fileprivate var isMapping: Bool {
        if case .map = self { true } else { !fields.isEmpty }
    }
}
