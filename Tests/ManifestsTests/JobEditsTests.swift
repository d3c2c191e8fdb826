import Manifests
import Testing
import Vocabulary

@Suite struct JobEditsTests {
    let job = Job(spec: JobSpec(task: .shell(ShellTask(command: "x")), schedule: "@hourly"))

    func at(_ minutes: Int64) -> Instant { Instant(unixSeconds: minutes * 60) }

    func spec(_ schedule: String?) -> JobSpec {
        var spec = job.spec
        spec.schedule = schedule
        return spec
    }

    /// A past period of the job's schedule history, which ended at `minutes`.
    func era(_ schedule: String?, isPaused: Bool = false, until minutes: Int64) -> Era {
        Era(schedule: schedule, timeZone: "UTC", isPaused: isPaused, until: at(minutes))
    }

    @Test func `a new schedule leaves the old one in force up to the edit`() {
        let edited = job.edited(with: spec("@daily"), at: at(90))
        #expect(edited.spec.schedule == "@daily")
        #expect(edited.eras == [era("@hourly", until: 90)])
    }

    @Test func `a new time zone is a new schedule`() {
        var moved = job.spec
        moved.timeZone = "Asia/Tokyo"
        #expect(job.edited(with: moved, at: at(90)).eras == [era("@hourly", until: 90)])
    }

    @Test func `a new jitter or another policy for clock changes is a new schedule`() {
        var moved = job.spec
        moved.rules.jitter = .seconds(60)
        let edited = job.edited(with: moved, at: at(90))
        var ended = era("@hourly", until: 90)
        // An era that ends with a change of jitter keeps the delays of its old jitter.
        ended.keepsDelay = true
        #expect(edited.eras == [ended])
        var other = moved
        other.rules.clockChanges.gap = .skip
        let eras = edited.edited(with: other, at: at(95)).eras
        // Each era has the rules that were in force before the edit that ended it.
        #expect(eras.map(\.rules.jitter) == [.zero, .seconds(60)])
        #expect(eras.map(\.until) == [at(90), at(95)])
    }

    @Test func `other edits add no period to the schedule history`() {
        var other = job.spec
        other.task = .shell(ShellTask(command: "y"))
        other.overlap = .queue
        let edited = job.edited(with: other, at: at(90))
        #expect(edited == Job(spec: other))
    }

    @Test func `pausing and resuming each add a period to the schedule history`() {
        let paused = job.paused(reason: "moving", at: at(10))
        #expect(paused.pause == Pause(reason: "moving", since: at(10)))
        #expect(paused.eras == [era("@hourly", until: 10)])
        let resumed = paused.resumed(at: at(20))
        #expect(resumed.pause == nil)
        #expect(
            resumed.eras == [era("@hourly", until: 10), era("@hourly", isPaused: true, until: 20)]
        )
        #expect(job.resumed(at: at(5)) == job)
    }

    @Test func `an expired pause is recorded with its own end time`() {
        let paused = job.paused(reason: "", until: at(15), at: at(10))
        let expected = [era("@hourly", until: 10), era("@hourly", isPaused: true, until: 15)]
        #expect(paused.resumed(at: at(60)).eras == expected)
        let edited = paused.edited(with: spec("@daily"), at: at(60))
        #expect(edited.pause == nil)
        #expect(edited.eras == expected + [era("@hourly", until: 60)])
        let again = paused.paused(reason: "b", at: at(60))
        #expect(again.pause == Pause(reason: "b", since: at(60)))
        #expect(again.eras == expected + [era("@hourly", until: 60)])
    }

    @Test func `an edit during a pause keeps the pause, under either schedule`() {
        let paused = job.paused(reason: "", at: at(10)).edited(with: spec("@daily"), at: at(20))
        #expect(paused.pause?.since == at(10))
        #expect(
            paused.resumed(at: at(30)).eras == [
                era("@hourly", until: 10), era("@hourly", isPaused: true, until: 20),
                era("@daily", isPaused: true, until: 30),
            ]
        )
    }

    @Test func `a job that is paused twice runs when both pauses have ended`() {
        let first = job.paused(reason: "wrong amounts", at: at(10))
        let both = first.paused(reason: "disk change", until: at(90), at: at(20))
        // The combined pause begins with the first one, and like it has no end.
        #expect(both.pause?.since == at(10))
        #expect(both.pause?.until == nil)
        #expect(both.eras == first.eras)
        #expect(both.resumed(from: "disk change", at: at(30)).pause == first.pause)
        #expect(both.resumed(from: "another", at: at(30)).pause == both.pause)

        let rest = both.resumed(from: "wrong amounts", at: at(30))
        #expect(rest.pause == Pause(reason: "disk change", since: at(10), until: at(90)))
        #expect(rest.resumed(from: "disk change", at: at(40)) == both.resumed(at: at(40)))
        // The other pause has expired at 90.
        #expect(both.resumed(from: "wrong amounts", at: at(95)).pause == nil)
    }

    @Test func `of two ends of a pause the later one counts`() {
        let paused = job.paused(reason: "", until: at(90), at: at(10))
        #expect(paused.paused(reason: "", until: at(50), at: at(20)) == paused)
        #expect(paused.paused(reason: "", at: at(20)).pause?.until == nil)
        let other = paused.paused(reason: "b", until: at(95), at: at(20))
        #expect(other.pause?.until == at(95))
        // The first pause ended at 90, so after a change at 93 only the reason "b" remains.
        #expect(
            other.paused(reason: "c", at: at(93)).resumed(from: "c", at: at(94)).pause
                == Pause(reason: "b", since: at(10), until: at(95))
        )
    }

    @Test(arguments: ["two\nlines", "a (until resumed)", "(until 2026-01-01T00:00:00Z)", "", " "])
    func `a pause is found again by its reason, whatever that says`(reason: String) {
        let first = job.paused(reason: reason, at: at(10))
        #expect(first.pause?.reason == reason)
        let both = first.paused(reason: "b", until: at(90), at: at(20))
        #expect(both.resumed(from: reason, at: at(30)).pause?.reason == "b")
        #expect(both.resumed(from: "b", at: at(30)).pause?.until == nil)
    }

    @Test func `an edit by a clock that is behind does not rewrite what is recorded`() {
        let edited = job.edited(with: spec("@daily"), at: at(90))
        let late = edited.edited(with: spec("@weekly"), at: at(80))
        #expect(late.eras == [era("@hourly", until: 90)])
        #expect(late.spec.schedule == "@weekly")
    }

    @Test func `a change and its reversal are one era if nothing lay between them`() {
        // Both edits are at minute 10, so "@daily" was in force for no time.
        let back = job.edited(with: spec("@daily"), at: at(10)).edited(with: job.spec, at: at(10))
        #expect(back.edited(with: spec("@daily"), at: at(20)).eras == [era("@hourly", until: 20)])
    }

    @Test func `only the last eras are kept, the oldest go first`() {
        var many = job
        for minute in Int64(1)...20 {
            many = many.edited(with: spec("\(minute) * * * *"), at: at(minute))
        }
        #expect(many.eras.count == JobSpec.eraLimit)
        // The limit is 8 eras.
        #expect(many.eras.map(\.until) == (13...20).map { at($0) })
    }
}
