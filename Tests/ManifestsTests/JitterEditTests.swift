// Each scheduled time has one fire, however the jitter is edited.

import CronEval
import Documents
import Manifests
import Testing
import Vocabulary

@Suite struct `An edit of the jitter` {
    private let zones = ZoneCatalog { _ in nil }
    /// A midnight.
    private let start = Instant(unixSeconds: 1_800_057_600)

    private func spec(_ schedule: String, jitter seconds: Int) -> JobSpec {
        var spec = JobSpec(task: .shell(ShellTask(command: "true")), schedule: schedule)
        spec.rules.jitter = .seconds(seconds)
        return spec
    }

    private func schedule(of job: Job) throws -> Schedule {
        let text = job.spec.schedule ?? ""
        return try Schedule(parsing: text, zone: "UTC", in: zones, seed: "j", rules: job.spec.rules)
            .following(job.jitterChanges, seed: "j", in: zones)
    }

    @Test(arguments: ["@daily", "@hourly", "@every 20m", "0 0 * * * | 30 0 * * *"])
    func `gives each scheduled time one fire`(_ text: String) throws {
        var random = SeededGenerator(seed: 1)
        let day = start..<start.advanced(by: .seconds(86_401))
        let expected = Array(try schedule(of: Job(spec: spec(text, jitter: 0))).fires(in: day))
        for round in 0..<40 {
            func draw() -> Int { [0, 40, 3_600, 86_400].randomElement(using: &random) ?? 0 }
            var job = Job(spec: spec(text, jitter: draw()))
            var now = start
            var times: [Instant] = []
            // Edit the jitter at each of these times, and collect the scheduled times (without
            // their delay) of all fires up to then. The last edit comes after all of the day's
            // fires.
            for seconds in [4, 100, 1_000, 30_000, 200_000] {
                let inForce = try schedule(of: job)
                let edit = start.advanced(by: .seconds(seconds))
                // Nodes claim for a while longer, until the edit is committed.
                let commit = edit.advanced(by: .seconds(30))
                let fires = inForce.fires(in: now..<commit)
                times += fires.map { $0 - inForce.delay(at: $0) }
                // Searching backwards finds the same fires as searching forwards.
                #expect(Array(fires.reversed()) == Array(Array(fires).reversed()))
                job = job.edited(with: spec(text, jitter: draw()), at: edit)
                now = commit
            }
            #expect(times.filter { day.contains($0) }.sorted() == expected, "round \(round)")
        }
    }

    @Test func `keeps a waiting time that a new schedule names too, and adds no past ones`() throws
    {
        let daily = Job(spec: spec("@daily", jitter: 86_400))
        let waiting = try #require(try schedule(of: daily).next(after: start))
        let edit = start.advanced(by: .seconds(4))
        let edited = try schedule(of: daily.edited(with: spec("@every 10m", jitter: 0), at: edit))
        let fires = edited.fires(in: edit..<edit.advanced(by: .seconds(86_400)))
        // The only fire that is not on a ten-minute mark is the delayed one of the old schedule.
        #expect(fires.filter { $0.unixMilliseconds % 600_000 != 0 } == [waiting])
        // The 144 ten-minute times of a day, and the one that was waiting.
        #expect(fires.count == 145)
    }

    @Test func `is remembered through any number of pauses while it matters`() {
        var job = Job(spec: spec("@daily", jitter: 0))
            .edited(with: spec("@daily", jitter: 3_600), at: start)
        for minute in 1...100 {
            let now = start.advanced(by: .seconds(60 * minute))
            job = job.pause == nil ? job.paused(reason: "", at: now) : job.resumed(at: now)
            // The change matters until just after the new jitter of one hour has passed.
            #expect(job.jitterChanges.count == (minute <= 61 ? 1 : 0), "minute \(minute)")
        }
    }

    @Test(arguments: [(0, 3_600), (3_600, 0)])
    func `by an earlier release keeps its meaning`(from: Int, to: Int) throws {
        let (old, new) = (spec("@every 10m", jitter: from), spec("@every 10m", jitter: to))
        let edit = start.advanced(by: .seconds(4))
        let stored = JobDocument.encodeBody(Job(spec: old).edited(with: new, at: edit))
        let legacy = JobDocument.removingNewerFields(from: try JSON.parse(stored))
        let edited = try schedule(of: JobDocument.decodeBody(JSON.bytes(legacy)))
        // Without the newer fields, the old jitter applies up to the edit and the new one from then
        // on.
        let before = edit.advanced(by: .seconds(-9_000))..<edit
        for (spec, range) in [(old, before), (new, edit..<edit.advanced(by: .seconds(9_000)))] {
            let expected = try schedule(of: Job(spec: spec)).fires(in: range)
            #expect(Array(edited.fires(in: range)) == Array(expected))
        }
    }
}
