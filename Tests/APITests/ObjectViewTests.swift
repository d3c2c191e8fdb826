import API
import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A whole object that is sent` {
    @Test func `may have every field of a response, of any type`() throws {
        let body: Value = [
            "kind": 7, "name": "a", "version": "3", "uid": [], "status": ["next": .null],
            "spec": ["shell": "true"],
        ]
        let request = try ObjectRequest<JobSpec>(checking: body)
        #expect(request.name == "a")
        #expect(request.version == nil)
        #expect(request.spec.value == ["shell": "true"])
    }

    /// An empty spec is a valid calendar, and would take the place of the present one.
    @Test func `distinguishes a null spec from an empty one`() throws {
        #expect(try ObjectRequest<CalendarSpec>(checking: ["spec": .null]).spec.value == .null)
        #expect(try ObjectRequest<CalendarSpec>(checking: [:]).spec.value == [:])
    }
}

@Suite struct `The endpoints of a kind` {
    @Test(arguments: ManifestKind.allCases)
    func `are under its plural, and name the type of its spec`(kind: ManifestKind) {
        let endpoints = Endpoints.objects(of: kind)
        #expect(endpoints.list().path == "/v1/\(kind.plural)")
        #expect(endpoints.show("a/b").path == "/v1/\(kind.plural)/a%2Fb")
        #expect(endpoints.delete("a").method == .delete)
        let subject = kind.specType.subject
        #expect(subject == .object(kind))
    }

    @Test func `have the same paths as the dedicated job and calendar endpoints`() {
        #expect(Endpoints.objects(of: .job).show("a").path == Endpoints.job("a").path)
        #expect(Endpoints.objects(of: .calendar).list().path == Endpoints.calendars().path)
    }
}

@Suite struct `A step of a graph` {
    @Test(
        arguments: [
            // Each case has a state, whether the step is in progress, and how its run ended.
            ("waiting", true, nil), ("running", true, nil), ("timed-out", false, .timedOut),
            ("not-run", false, nil), ("postponed", false, nil),
        ] as [(String, Bool, RunState?)]
    )
    func `tells by its state whether it is over`(word: String, goesOn: Bool, end: RunState?) {
        let step = GraphView.Step(lenient: ["state": .string(word)])
        #expect(step.isInProgress == goesOn)
        #expect(step.end == end)
    }

    @Test func `without a run differs from one without a state`() {
        // `run` is doubly optional: `.some(nil)` is an explicit null, and `.none` an absent field.
        #expect(GraphView.Step(lenient: ["run": .null]).run == .some(nil))
        #expect(GraphView.Step(lenient: [:]).run == .none)
    }
}

@Suite struct `A backfill in parts` {
    /// One batch's response; the field `later` and the outcome `start-later` are unknown here.
    private func part(from day: Int, _ outcome: String) -> Encoded<BackfillView> {
        let instant = Value.string("2026-01-0\(day)T00:00:00Z")
        return Encoded(reading: [
            "from": instant, "starts": 1, "counts": .object([outcome: 1, "unknown": 1]),
            "items": [["instant": instant, "outcome": .string(outcome)]], "later": .of(day),
        ])
    }

    @Test func `adds up to one response, which keeps fields of a later release`() {
        let first = part(from: 1, "start")
        let second = part(from: 2, "start-later")
        let sum = second.changed { $0.include(earlier: first.content) }
        let expected: Value = [
            "from": "2026-01-01T00:00:00Z", "starts": 2, "later": 2,
            "counts": ["start": 1, "start-later": 1, "unknown": 2],
            "items": .array(first.value.items("items") + second.value.items("items")),
        ]
        #expect(sum.value == expected)
    }
}
