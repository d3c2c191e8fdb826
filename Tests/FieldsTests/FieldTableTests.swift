// A table of fields as reader, writer and description.

import Fields
import Testing
import Vocabulary

private struct Engine: Document, Equatable {
    var cylinders = 4
    var warmUp: Duration?

    static let blank = Self()

    static let table = FieldTable<Self>([
        Field("cylinders", \.cylinders, .integer(in: 1...12), help: "How many."),
        Field("warm_up", \.warmUp, .duration(in: .seconds(1) ... .seconds(60)), help: "How long.")
            .checked { engine, members in
                if engine.warmUp != nil, engine.cylinders == 1 {
                    members.report(\.warmUp, .relaying("no need"))
                }
            },
    ])
}

private struct Car: Document, Equatable {
    enum Paint: String, CaseIterable { case red, green, blue }

    var name = ""
    var paint = Paint.red
    var engine = Engine()
    var drivers: [String] = []
    var seats = 2
    var passengers = 0
    var price: Int?
    var rent: Int?

    static let blank = Self()

    static let table = FieldTable<Self>(
        [
            Field("name", \.name, .text(bytes: 8), [.scheduling], help: "Its name.")
                .required(write: "one"),
            Field("paint", \.paint, .enumeration, help: "Its colour."),
            Field("drivers", \.drivers, .oneOrMore(count: 2, bytes: 8), help: "Who drives."),
            Field("seats", \.seats, .integer(in: 1...9), help: "How many."),
            Field(
                "passengers",
                \.passengers,
                .integer(in: 0...9),
                help: "How many.",
                narrowed: { .integer(in: 0...$0.seats) }
            ),
        ],
        [
            Field("price", \.price, .integer(in: 1...99), help: "To buy.").alternative(),
            Field("rent", \.rent, .integer(in: 1...99), help: "To rent.").alternative(),
        ],
        Engine.table.fields.map { $0.within(\.engine) }
    )
    .choosing(for: "car") { $0.location.report(.relaying("it is not on offer")) }
}

@Suite struct `A table of fields` {
    private func faults(of value: Value) -> [String] {
        do throws(Problem) {
            _ = try Car(checking: value, at: "#/car")
            return []
        } catch {
            return error.errors.map { "\($0.pointer) \($0.detail)" }
        }
    }

    @Test func `reads what is written, and leaves the rest at its default`() throws {
        let car = try Car(checking: [
            "name": "a", "rent": 3, "drivers": "ada", "warm_up": "5s", "seats": .null,
        ])
        #expect(
            car == Car(name: "a", engine: Engine(warmUp: .seconds(5)), drivers: ["ada"], rent: 3)
        )
    }

    @Test func `writes what is required or differs from its default`() {
        #expect(Car().encoded == ["name": ""])
        let car = Car(name: "a", paint: .blue, engine: Engine(cylinders: 6), price: 9)
        #expect(car.encoded == ["name": "a", "paint": "blue", "cylinders": 6, "price": 9])
    }

    @Test func `reports all errors at once: unknown names, then field by field`() {
        let value: Value = [
            "cylinders": 1, "warm_up": "5s", "drivers": ["a", "a"], "paint": "pink", "sets": 1,
            "a/b": 1, "rent": 1,
        ]
        #expect(
            faults(of: value) == [
                // A JSON pointer writes a slash in a name as `~1`.
                #"#/car/a~1b there is no field "a/b": valid fields are "#
                    + Car.table.names.joined(separator: ", "),
                #"#/car/sets there is no field "sets": did you mean seats?"#,
                "#/car/name this is missing; write one",
                #"#/car/paint this is "pink"; write red, green or blue"#,
                "#/car/drivers/1 this is a duplicate of an earlier entry in the list",
                "#/car/warm_up no need",
            ]
        )
    }

    @Test func `requires exactly one of its alternatives, and reads neither of two`() {
        #expect(faults(of: ["name": "a"]) == ["#/car it is not on offer"])
        #expect(
            faults(of: ["name": "a", "price": 0, "rent": 0]) == [
                "#/car/rent the car has price as well, which cannot be combined with this field; "
                    + "write one of the two"
            ]
        )
    }

    @Test func `validates a field against the fields before it`() {
        let car: Value = ["name": "a", "rent": 1, "passengers": 3]
        #expect(faults(of: car) == ["#/car/passengers this is 3; write a whole number from 0 to 2"])
        #expect(faults(of: car.with(["seats": 3])).isEmpty)
    }

    @Test func `gives no document that lacks a required field`() {
        func read(_ value: Value) -> Car? {
            Car.format.read(value, DocumentLocation("#", in: DecodingContext()))
        }
        // An invalid optional field keeps its default; an invalid required one yields no document.
        #expect(read(["name": "a", "rent": 1, "seats": "many"]) == Car(name: "a", rent: 1))
        #expect(read(["name": 7, "rent": 1]) == nil)
        // One valid alternative is required too: `rent` is out of range here, and then missing.
        #expect(read(["name": "a", "rent": 0]) == nil)
        #expect(read(["name": "a"]) == nil)
    }

    @Test func `stops after more errors than a refusal reports`() {
        let names = (0..<1_000).map { ("x\($0)", Value.integer(1)) }
        let reading = DecodingContext()
        _ = Car.format.read(
            .object(Dictionary(uniqueKeysWithValues: names)),
            DocumentLocation("#", in: reading)
        )
        #expect(reading.errors.count == Problem.errorLimit + 1)
    }

    @Test func `accepts from another release what is beyond today's bounds`() {
        let stored: Value = [
            "name": "longer than eight", "seats": 50, "drivers": ["a", "b", "c"], "wings": 2,
            "paint": "gold", "cylinders": "six",
        ]
        let car = Car(name: "longer than eight", drivers: ["a", "b", "c"], seats: 50)
        // Values beyond the bounds are kept; unknown fields and unreadable values are ignored.
        #expect(Car(lenient: stored) == car)
        #expect(Car(lenient: "no mapping") == Car())
    }

    @Test func `describes each field with its default, and names it by its property`() {
        let fields = Car.table.descriptions
        // The fields are name, paint, drivers, seats, passengers, price, rent, cylinders, warm_up.
        #expect(fields.map(\.defaultValue) == [nil, "red", nil, 2, 0, nil, nil, 4, nil])
        #expect(fields.filter { $0.presence == .required }.map(\.name) == ["name"])
        #expect(Car.table.names(with: .scheduling) == ["name"])
        #expect(Engine.name(of: \.warmUp) == "warm_up")
    }

    @Test func `has optional and required fields`() {
        let table = Engine.table.without([\.warmUp]).requiring([\.cylinders])
        let reading = DecodingContext()
        _ = table.format.read(["warm_up": "5s"], DocumentLocation("#", in: reading))
        // `warm_up` is no longer a field, and `cylinders` is now missing.
        #expect(reading.errors.map(\.pointer) == ["#/warm_up", "#/cylinders"])
    }
}
