import Documents
import Platform
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// What an import does to a cluster, the second time too.
@Suite struct CrontabImportTests {
    private static let reports = """
        0 1 * * * /opt/report.sh north
        0 2 * * * /opt/report.sh south
        0 3 * * * /opt/report.sh east

        """

    /// A master that keeps what it is given.
    private final class Master: Sendable {
        let jobs = Mutex<[String: Value]>([:])

        func answer(_ call: APICall) -> ClientResponse {
            let body = (try? JSON.parse(call.body)) ?? .null
            let isDryRun = call.url.contains("dry_run")
            return jobs.withLock { jobs in
                if call.method == "DELETE" {
                    let name = call.url.split(separator: "/").last.map(String.init) ?? ""
                    jobs[name.replacing("%2F", with: "/")] = nil
                    return Canned.json("{}", revision: "1.9")
                }
                guard call.method == "POST" else {
                    let items = jobs.sorted { $0.key < $1.key }.map { name, spec -> Value in
                        ["name": .string(name), "version": 1, "spec": spec]
                    }
                    return Canned.json(text(["items": .array(items), "next": .null]))
                }
                var results: [Value] = []
                for item in body["items"]?.array ?? [] {
                    let (name, spec) = (item["name"]?.string ?? "", item["spec"] ?? .null)
                    let action =
                        jobs[name] == nil ? "create" : jobs[name] == spec ? "unchanged" : "update"
                    results.append(
                        ["kind": "job", "name": .string(name), "action": .string(action)]
                    )
                    if !isDryRun { jobs[name] = spec }
                }
                return Canned.json(text(["results": .array(results)]), revision: "1.8")
            }
        }

        private func text(_ value: Value) -> String {
            String(decoding: JSON.bytes(value), as: UTF8.self)
        }

        var commands: [String: String] {
            jobs.withLock { jobs in
                jobs.mapValues { $0["shell"]?.string ?? $0["shell"]?["command"]?.string ?? "" }
            }
        }
    }

    private let master = Master()

    private func system(_ crontab: String) -> FakeSystem {
        let master = master
        return FakeSystem(
            input: crontab,
            answer: { call throws(APITransportError) in master.answer(call) }
        )
    }

    @Test func `a deleted line leaves the jobs of the others alone`() async throws {
        #expect(await system(Self.reports).rota("job", "import", "crontab") == .done)
        let all = [
            "opt-report-north": "/opt/report.sh north", "opt-report-south": "/opt/report.sh south",
            "opt-report-east": "/opt/report.sh east",
        ]
        #expect(master.commands == all)
        let fewer = Self.reports.split(separator: "\n").dropFirst().joined(separator: "\n")
        let second = system(fewer)
        // No job is overwritten, so no confirmation is needed.
        #expect(await second.rota("job", "import", "crontab") == .done)
        #expect(master.commands == all)
        #expect(second.errors.contains("No longer in the crontab: job/opt-report-north"))
        #expect(second.output.contains("0 jobs imported, 2 unchanged"))
        let last = system("0 3 * * * /opt/report.sh east\n")
        // Pruning needs a confirmation.
        #expect(await last.rota("job", "import", "crontab", "--prune") == .refused)
        #expect(master.commands == all)
        let pruning = system("0 3 * * * /opt/report.sh east\n")
        #expect(await pruning.rota("job", "import", "crontab", "--prune", "--yes") == .done)
        #expect(master.commands == ["opt-report-east": "/opt/report.sh east"])
    }

    @Test func `jobs of an older release are found by their texts`() async {
        master.jobs.withLock { jobs in
            jobs["opt-report"] = ["schedule": "0 1 * * *", "shell": "/opt/report.sh north"]
            jobs["opt-report-2"] = [
                "schedule": "0 2 * * *",
                "shell": ["command": "runuser -u games -- /bin/sh -c '/opt/report.sh south'"],
            ]
            jobs["mine"] = ["schedule": "0 3 * * *", "shell": "/opt/report.sh east"]
        }
        // The south line is recognized as `opt-report-2`, whose `runuser` form older releases
        // wrote. The east line does not take over `mine`, since an import gives no such name.
        let crontab = "0 2 * * * games /opt/report.sh south\n0 3 * * * games /opt/report.sh east\n"
        let fake = system(crontab)
        await fake.rota("job", "import", "crontab", "--user-field", "--yes")
        #expect(
            master.commands == [
                "opt-report": "/opt/report.sh north", "opt-report-2": "/opt/report.sh south",
                "opt-report-east": "/opt/report.sh east", "mine": "/opt/report.sh east",
            ]
        )
    }

    @Test func `importing never overwrites a job without confirmation`() async throws {
        master.jobs.withLock { $0["opt-sync"] = ["shell": "/opt/sync.sh"] }
        let fake = system("*/5 * * * * /opt/sync.sh\n")
        #expect(await fake.rota("job", "import", "crontab") == .refused)
        #expect(fake.calls.allSatisfy { $0.method == "GET" || $0.url.contains("dry_run") })
        fake.state.withLock { $0.input = Array("*/5 * * * * /opt/sync.sh\n".utf8) }
        #expect(await fake.rota("job", "import", "crontab", "--yes") == .done)
        try expectGolden(fake.transcript, named: "crontab-import.txt")
    }

    @Test func `a line that masters refuse does not block the others`() async throws {
        let master = master
        let fake = FakeSystem(
            input: "0 1 * * * /opt/a\n0 2 * * * /opt/b\n",
            answer: { call throws(APITransportError) in
                let body = String(decoding: call.body, as: UTF8.self)
                guard body.contains("/opt/a\"") else { return master.answer(call) }
                return Canned.json(
                    """
                    {"title":"Invalid field","detail":"Nothing was applied: 1 error.",\
                    "errors":[{"pointer":"#/items/0/spec/shell","detail":"no such thing"}]}
                    """,
                    status: 422
                )
            }
        )
        #expect(await fake.rota("job", "import", "crontab") == .failed)
        #expect(master.commands == ["opt-b": "/opt/b"])
        #expect(fake.output.contains("✕ spec/shell: no such thing"))
    }

    @Test func `jobs run as the caller, unless that is root or a user is named`() async {
        // Returns the imported job's `user` and its `LOGNAME`.
        func user(_ caller: String, _ more: String...) async -> [String?] {
            let fake = FakeSystem(input: "0 4 * * * id -un\n")
            fake.state.withLock { $0.caller = caller }
            let words = ["job", "import", "crontab", "--plan", "-o", "jsonl"] + more
            _ = await RotaProgram.run(words, in: fake.system)
            let job = try? JSON.parse(Array(fake.output.utf8))
            let shell = job?["spec"]?["shell"]
            return [shell?["user"]?.string, shell?["environment"]?["LOGNAME"]?.string]
        }
        #expect(await user("games") == ["games", "games"])
        #expect(await user("root") == [nil, "root"])
        #expect(await user("root", "--user", "games") == ["games", "games"])
        // `--user` refuses a number, so no job is printed.
        #expect(await user("root", "--user", "0") == [nil, nil])
    }

    @Test func `the import's policy and placement options apply to its jobs`() async throws {
        let fake = system("0 4 * * * /opt/a\n")
        await fake.rota(
            line: "job import crontab --plan -o jsonl --prefix web1/ --on-node web1 --on-tag a=b "
                + "--overlap allow --misfire skip"
        )
        let job = try JSON.parse(Array(fake.output.utf8))
        let spec = job["spec"]
        #expect(job["name"] == "web1/opt-a" && spec?["labels"] == ["crontab:web1/"])
        #expect(spec?["overlap"] == "allow" && spec?["misfire"] == "skip")
        #expect(spec?["where"] == ["nodes": ["web1"], "tags": ["a": "b"]])
    }

    @Test func `quiet prints only refusals`() async {
        let fake = system("0 4 * * * /opt/a\n@reboot /opt/b\n")
        #expect(await fake.rota("job", "import", "crontab", "-q") == .failed)
        #expect(fake.output.isEmpty)
        #expect(fake.errors.split(separator: "\n").count == 1 && fake.errors.contains("line 2"))
    }

    @Test func `this machine's time zone is found wherever it is set, and always printed`() async {
        // Returns the job's zone for this `TZ`, /etc/localtime link and /etc/timezone file, or
        // "none" if the import prints no job.
        func zone(_ setting: String?, link: String? = nil, file: String? = nil) async -> String {
            let fake = FakeSystem(
                environment: ["TZ": setting],
                input: "0 4 * * * /opt/a\n",
                files: file.map { ["/etc/timezone": $0] } ?? [:]
            )
            fake.state.withLock { $0.links["/etc/localtime"] = link }
            await fake.rota("job", "import", "crontab", "--plan", "-o", "jsonl")
            let job = try? JSON.parse(Array(fake.output.utf8))
            let name = job?["spec"]?["time_zone"]?.string ?? (job == nil ? "none" : "UTC")
            #expect(fake.errors.contains(name == "none" ? "--tz" : "use \(name)"), "\(fake.errors)")
            return name
        }
        let helsinki = "/usr/share/zoneinfo/Europe/Helsinki"
        #expect(await zone(":Europe/Berlin") == "Europe/Berlin")
        #expect(await zone(":/usr/share/zoneinfo/Europe/Paris") == "Europe/Paris")
        #expect(await zone(":/etc/localtime", link: helsinki) == "Europe/Helsinki")
        #expect(await zone(nil, link: "../usr/share/zoneinfo/Asia/Tokyo") == "Asia/Tokyo")
        #expect(await zone(nil, link: helsinki, file: "Etc/UTC\n") == "Europe/Helsinki")
        #expect(await zone(nil, file: "Asia/Shanghai\r\n") == "Asia/Shanghai")
        #expect(await zone(nil) == "UTC")
        #expect(await zone("") == "UTC")
        #expect(await zone("CET-1CEST,M3.5.0,M10.5.0/3") == "none")
    }

    @Test func `--plan asks no cluster, and exits with 1 if a line was left out`() async throws {
        let fake = FakeSystem(input: "MAILTO=ops@acme\n\n*/5 *\t* * * /opt/sync.sh\n@reboot /a\n")
        await fake.rota("job", "import", "crontab", "-", "--plan")
        fake.state.withLock { $0.input = Array("0 1 * * * /opt/sync.sh\n".utf8) }
        await fake.rota("job", "import", "crontab", "--plan", "-o", "jsonl")
        #expect(fake.calls.isEmpty)
        try expectGolden(fake.transcript, named: "crontab-plan.txt")
    }

    @Test func `without --tz the times are this machine's`() async {
        let fake = FakeSystem(environment: ["TZ": "Asia/Shanghai"], input: "0 1 * * * /opt/a.sh\n")
        await fake.rota("job", "import", "crontab", "--plan", "-o", "jsonl")
        #expect(fake.output.contains(#""time_zone":"Asia/Shanghai""#))
        #expect(fake.errors.contains("Asia/Shanghai, this machine's time zone"))
    }
}
