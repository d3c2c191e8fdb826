import Testing
import Vocabulary

@Suite struct `The templates of a run` {
    private static let values = ["parameters.a": String(repeating: "x", count: 1_024)]

    /// A template that comes to so many KiB.
    private static func text(_ kibibytes: Int) -> String {
        String(repeating: "{{parameters.a}}", count: kibibytes)
    }

    private func fits(_ task: TaskSpec) -> Bool {
        var spec = JobSpec(task: task)
        spec.flow.parameters["a"] = JobParameter()
        return (try? spec.checkFilledSize(with: Self.values)) != nil
    }

    /// Each kind of task, with four fields of `size` KiB.
    private func tasks(withFieldsOf size: Int) -> [TaskSpec] {
        let text = Self.text(size)
        var shell = ShellTask(command: "true")
        shell.environment = ["A": text, "B": text, "C": text, "D": text]
        var basic = HTTPTask(url: text)
        basic.body = text
        basic.credentials = .basic(user: text, password: text)
        var bearer = HTTPTask(url: text)
        bearer.headers = ["A": text, "B": text]
        bearer.credentials = .bearer(token: text)
        var sql = SQLTask(connection: text, statement: "SELECT 1")
        sql.password = text
        sql.parameters = [text, nil, text]
        var message = MessageTask(channel: "ops", template: "hello")
        message.query = sql
        return [.shell(shell), .http(basic), .http(bearer), .sql(sql), .message(message)]
    }

    @Test func `count together, whichever fields they stand in`() {
        // Four fields of 1,024 KiB reach the limit of 4 MiB exactly.
        #expect(tasks(withFieldsOf: 1_024).map(fits) == [true, true, true, true, true])
        #expect(tasks(withFieldsOf: 1_025).map(fits) == [false, false, false, false, false])
    }

    @Test func `have less room in the payload of an application`() {
        // The limit here is 256 KiB, and each task has twice `size`.
        for (size, isTaken) in [(128, true), (129, false)] {
            var worker = WorkerTask(app: "a", handler: "h")
            worker.payload = ["a": .string(Self.text(size)), "b": [.string(Self.text(size))]]
            var executor = ExecutorTask(app: "a", handler: "h")
            executor.param = Self.text(2 * size)
            #expect(fits(.worker(worker)) == isTaken)
            #expect(fits(.executor(executor)) == isTaken)
        }
    }

    @Test func `are counted also beside one that lacks a value`() {
        // The secret has no value, which is no error here. The 5,000 KiB exceed the 4 MiB limit.
        var task = SQLTask(connection: "{{secret.NONE}}", statement: "SELECT 1")
        #expect(fits(.sql(task)))
        task.parameters = [Self.text(5_000)]
        #expect(!fits(.sql(task)))
    }

    @Test func `are not filled beyond the limit`() throws {
        let template = try TaskTemplate(Self.text(20_000))
        var filledIn = 0
        #expect(throws: ValidationError.exceeding(4 << 20)) {
            try template.filled(with: Self.values) { value in
                filledIn += 1
                return value
            }
        }
        // Each value has 1 KiB, so the 4,097th is the first beyond 4 MiB.
        #expect(filledIn == 4_097)
    }
}

@Suite struct `A page of a list` {
    /// How many items of `sizes` it takes, and its `next`.
    private func filled(_ sizes: [Int], limit: Int = 10) -> String {
        var page = ListPage<Int>(limit: limit)
        for (index, size) in sizes.enumerated() {
            guard page.add(size, bytes: size, cursor: "c\(index)") else { break }
        }
        return "\(page.items.count) \(page.next ?? "end")"
    }

    @Test func `ends at its count or byte limit, and continues after its last item`() {
        #expect(filled([1, 1], limit: 2) == "2 end")
        #expect(filled([1, 1, 1], limit: 2) == "2 c1")
        // The result is the count and the cursor. Only two of these fit in a page's 2 MiB.
        #expect(filled([900_000, 900_000, 900_000, 1]) == "2 c1")
    }

    @Test func `takes its first item whatever its size`() {
        #expect(filled([9_000_000]) == "1 end")
        #expect(filled([9_000_000, 1]) == "1 c0")
    }

    @Test func `advances although its filter matches nothing that it reads`() {
        var page = ListPage<Int>()
        // Skipped items count against the page's 2 MiB too, so the third ends it.
        let goesOn = ["a", "b", "c"].map { page.skip(bytes: 900_000, cursor: $0) }
        #expect(goesOn == [true, true, false])
        #expect(page.items.isEmpty && page.next == "b")
    }
}

@Suite struct `A refusal` {
    @Test func `reports a hundred errors, and that there are more`() {
        let faults = (0..<500).map { Problem.FieldDetail(pointer: "#/a/\($0)", .relaying("wrong")) }
        let problem = Problem(.fieldInvalid, .relaying("Wrong."), errors: faults).rebased(
            from: "#/a",
            to: "#/b"
        )
        // The 101st entry only says that there are more; exactly 100 errors need no such entry.
        #expect(problem.errors.count == 101 && problem.errors[99].pointer == "#/b/99")
        #expect(problem.errors.last?.detail == "there are more than 100 errors; fix these first")
        #expect(
            Problem(.fieldInvalid, .relaying(""), errors: Array(faults[..<100])).errors.count == 100
        )
    }

    @Test func `quotes only the beginning of what is long`() {
        let long = String(repeating: "ä", count: 50_000)
        let fault = Problem.FieldDetail(pointer: long, .relaying(long))
        let problem = Problem(.fieldInvalid, .relaying(long), hint: long, errors: [fault])
        for text in [problem.detail, problem.hint, fault.pointer, fault.detail] {
            #expect(text.utf8.count <= 4_096 && text.hasSuffix("ä…"))
        }
    }
}
