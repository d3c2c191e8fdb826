import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A short form` {
    /// A template's name stands for no part of a template that is written in place.
    private let choicesOfTwoThings: Set<String> = ["template"]

    @Test func `is declared wherever something else may stand for a mapping`() {
        let shapes = ManifestKind.allCases.map(\.shape) + [TenantSpec.format.shape]
        for field in shapes.flatMap(\.allFields) where !choicesOfTwoThings.contains(field.name) {
            let choices = field.shape.withoutFileReferences.choices
            let isShortened = choices.count > 1 && choices.contains(where: \.isMapping)
            #expect(isShortened == (field.shortForm != nil), "\(field.name)")
        }
    }

    @Test(arguments: ["a", ["a", "b"]] as [Value], [TaskKind.shell, .container])
    func `is read as the mapping that it is said to stand for`(after: Value, kind: TaskKind) throws
    {
        let short: Value = [kind.rawValue: "date", "retries": 3, "after": after]
        var long: [String: Value] = [:]
        for field in JobSpec.table.descriptions {
            guard let form = field.shortForm, TaskKind(rawValue: field.name) ?? kind == kind else {
                continue
            }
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
