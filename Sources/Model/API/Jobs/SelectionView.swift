package import Fields
internal import Vocabulary

/// The jobs that a policy or a silence matches when it is saved.
package struct SelectionView: PayloadStruct {
    package static let nameLimit = 20

    package var count = 0
    package var names: [String] = []

    package static let table = FieldTable<Self>([
        .always("count", \.count, "How many jobs match now."),
        .always("names", \.names, "The first \(nameLimit) of them, by name.", as: ["report"]),
    ])
}
