import Testing
import Vocabulary

@testable import Imports

@Suite struct `An import of odd text` {
    /// U+0600 forms one `Character` with the brace after it, and U+0301 with the one before it.
    @Test(arguments: ["\u{600}{{secret.key}}", "{{\u{301}", "{{{job}}}", "{{open}}", "{ {{{{"])
    func `sends a request's text verbatim`(text: String) throws {
        let template = try TaskTemplate(try #require(Value.escapingBraces(text).string))
        #expect(Array(try template.filled(with: [:]).utf8) == Array(text.utf8))
    }

    @Test(arguments: ["{{ job }}", "{{open}}", "{{json.node}} {{", "{{timer}}", "{{job}} {{own}}"])
    func `passes data to the task, and back, verbatim`(text: String) throws {
        let spec = XXLJob.translate(["id": 1, "executorParam": .string(text)], app: "a").spec
        let stored = try #require(spec["executor"]?["param"]?.string)
        let job = JobSpec(task: .shell(ShellTask(command: "x")), schedule: nil)
        #expect(stored == text && job.template(inData: stored) == nil)
        // A client that saves a job again must not change whether its names are filled.
        #expect(!XXLJob.specFields.union(DkronJob.specFields).contains("fill_names"))
        let listed = XXLJob.document(spec, id: 1, group: 1, isPaused: false)
        #expect(listed["executorParam"] == .string(text))
    }

    @Test func `refuses a request whose credentials every reader would see`() throws {
        func refusal(_ header: String) throws -> String? {
            let request: Value = [
                "url": "https://example.org/", "headers": .string("[\"\(header)\"]"),
            ]
            let source: Value = [
                "name": "a", "schedule": "@manually", "executor": "http",
                "executor_config": request,
            ]
            return try ImportKind.dkron.job(of: source).refusal
        }
        #expect(try refusal("Accept: text/plain") == nil)
        #expect(
            try refusal("Authorization: Bearer hunter2") == """
                executor_config.headers: anyone who can read the job would see Authorization; \
                remove it, and add credentials later
                """
        )
    }

    @Test func `splits a command at quotes and blanks that a combining accent follows`() throws {
        let words = try CommandParser.split("a '\u{301} b' \u{301}c \\\u{301}")
        #expect(words == ["a", "\u{301} b", "\u{301}c", "\u{301}"])
    }

    @Test func `expands systemd's specifiers that a combining accent follows`() throws {
        let unit = "[Timer]\nOnCalendar=daily\n[Service]\nExecStart=/a %N\u{301} ${B}\u{301}"
        let command = try ImportKind.systemd.job(in: unit).spec.text(at: "shell.command")
        // `%N` is the name of the unit, which the fixture calls `a`.
        #expect(command == "/a 'a\u{301}' \"${B}\"'\u{301}'")
    }

    @Test func `refuses a systemd timer with two time zones`() throws {
        let timer = "[Timer]\nOnCalendar=1:00 Asia/Tokyo\nOnCalendar=2:00 Europe/Berlin\n"
        let refused = try ImportKind.systemd.job(in: timer + "[Service]\nExecStart=/a")
        #expect(refused.refusal == "Timer.OnCalendar: a job can have only one time zone")
        #expect(refused.spec["time_zone"] == nil)
    }

    @Test func `quotes little of a long value`() {
        let value = Value.string("a" + String(repeating: "\u{301}", count: 5_000))
        #expect(Untranslatable(value, write: "a number").reason.utf8.count < 400)
    }

    @Test func `prefers the field of XXL-JOB's API to columns of the same name`() throws {
        // Dictionaries differ in their order, so one try could be luck.
        for id in 1...20 {
            // `executorHandler` is the name in the API. The others are spellings of table columns.
            let row: Value = [
                "id": .of(id), "jobGroup": 1, "executorHandler": "right",
                "executor_handler": "wrong", "executor__handler": "wrong",
                "job_desc": "first", "job__desc": "second",
            ]
            let spec = try ImportKind.xxlJob.job(of: row).spec
            #expect(spec.text(at: "executor.handler") == "right")
            #expect(spec.text("description") == "first")
        }
    }
}
