import API
import Fields
import Testing
import Vocabulary

@Suite struct `A payload` {
    @Test func `writes required fields, as null if necessary, and no unset ones`() {
        #expect(ParcelView().value == ["name": "", "size": "small", "sent": .null])
    }

    @Test func `round-trips`() throws {
        let parcel = ParcelView { parcel in
            parcel.name = "books"
            parcel.size = OpenEnum(.large)
            parcel.sent = Instant(unixSeconds: 1_800_000_000)
            parcel.label = ParcelView.Label { $0.text = "up" }
            parcel.note = "ring"
            parcel.weights = [3, 4]
        }
        #expect(try ParcelView(checking: parcel.value) == parcel)
        #expect(ParcelView(lenient: parcel.value) == parcel)
    }

    @Test func `distinguishes null from absent for a doubly optional property`() throws {
        // `note` is doubly optional and keeps the null; `label` is a plain optional and drops it.
        let removing = try ParcelView(checking: ["note": .null, "label": .null])
        #expect(removing.note == .some(nil) && removing.label == nil)
        #expect(removing.value["note"] == .null && removing.value["label"] == nil)
        #expect(try ParcelView(checking: [:]).note == .none)
    }

    @Test func `is refused by a master with every error at its position`() throws {
        let wrong: Value = ["name": 5, "size": "huge", "label": ["txt": "x"], "weights": [1, "2"]]
        let problem = try #require(throws: Problem.self) { try ParcelView(checking: wrong) }
        #expect(problem.kind == .fieldInvalid)
        #expect(
            problem.errors.map(\.pointer) == ["#/name", "#/size", "#/label/txt", "#/weights/1"]
        )
        #expect(problem.errors[1].detail == #"this is "huge"; write one of small, large"#)
    }

    @Test func `of a later release keeps its unknown enum values and fields`() {
        let later: Value = [
            "name": "books", "size": "huge", "label": ["text": "up", "ink": "red"],
        ]
        let parcel = Encoded<ParcelView>(reading: later.with(["insured": true]))
        #expect(parcel.size.text == "huge" && parcel.size.known == nil && parcel.size != .small)
        #expect(parcel.label?.text == "up")
        #expect(parcel.value == later.with(["insured": true]))
    }

    @Test func `of an earlier release has defaults for what is missing, at any depth`() {
        let page = Listing<ParcelView, Nothing>(lenient: ["items": [["label": [:], "new": 1]]])
        #expect(page.items.map(\.content) == [ParcelView { $0.label = ParcelView.Label() }])
        #expect(page.items.map(\.value) == [["label": [:], "new": 1]])
    }

    @Test func `is listed under the name of its type`() {
        #expect(RunView.schemaName == "Run" && RunView.Exit.schemaName == "RunExit")
        #expect(Listing<ParcelView, Nothing>.schemaName == "ParcelPage")
        #expect(RunListing.schemaName == "RunPageWithTrimming")
    }

    @Test func `has an example with all of its fields`() {
        let expected: Value = [
            "name": "books", "size": "small", "sent": "2026-12-01T06:00:00Z",
            "label": ["text": "fragile"], "note": "call first", "weights": [1],
        ]
        #expect(ParcelView.format.shape.example == expected)
    }

    @Test func `has no example while one of its texts has none`() {
        let field = FieldDescription("name", .text(bytes: 9), help: "Its name.")
        #expect(Shape.mapping([field]).example == nil)
    }

    @Test func `fills a page by its size as JSON`() {
        // With its other fields, each parcel takes slightly more than a third of a page.
        let parcel = ParcelView { $0.name = String(repeating: "x", count: PageLimits.bytes / 3) }
        var page = ListPage<Encoded<ParcelView>>()
        let taken = ["a", "b", "c"].map { page.add(parcel, cursor: $0) }
        #expect(taken == [true, true, false])
        #expect(Listing<ParcelView, Nothing>(page).value["next"] == "b")
    }
}
