// A payload with a field of every sort.

import API
import Fields
import Vocabulary

struct ParcelView: Payload {
    enum Size: String, WireEnum { case small, large }

    struct Label: Payload {
        var text = ""

        static let blank = Self()
        static let table = FieldTable<Self>([.always("text", \.text, "Words.", as: "fragile")])
    }

    var name = ""
    var size = OpenEnum(Size.small)
    var sent: Instant?
    var label: Label?
    var note: String??  // The outer `nil` omits the field, and the inner one is `null`.
    var weights: [Int] = []

    static let blank = Self()
    static let table = FieldTable<Self>([
        // The arguments are the field's name, its property, its help text and an example.
        .always("name", \.name, "Its name.", as: "books"),
        .always("size", \.size, "Its size."),
        .always("sent", \.sent, "When."),
        .optional("label", \.label, "Its label."),
        .optional("note", \.note, "Null removes it.", as: "call first"),
        .defaulted("weights", \.weights, "In grams."),
    ])
}

struct ParcelQuery: Payload {
    var page = PageQuery()
    var sizes: [OpenEnum<ParcelView.Size>] = []
    var isHeavy = false
    var from: Instant?
    var wait: Duration?

    static let blank = Self()
    static let table = FieldTable<Self>(
        .fields(of: \.page),
        [
            .defaulted("size", \.sizes, "Only these."),
            .defaulted("heavy", \.isHeavy, "Only heavy ones."),
            .optional("from", \.from, "Since when."),
            .optional("wait", \.wait, "How long.", format: .duration(in: .zero ... .seconds(9))),
        ]
    )
}
