import CronEval
import Testing
import Vocabulary

@testable import Scheduler

private let zones = ZoneCatalog(load: { _ in nil })

/// A time in these tests.
///
/// Second 0 is 40 s past a full minute and 400 s past a full ten minutes, so a job of every minute
/// is due at 20, 80 and so on.
func seconds(_ count: Int64) -> Instant { Instant(unixSeconds: 1_000_000_000 + count) }

/// A job that fires every `period` seconds.
func job(every period: Int, _ change: (inout Job) -> Void = { _ in }) -> Job {
    let task = TaskSpec.shell(ShellTask(command: "true"))
    var job = Job(spec: JobSpec(task: task, schedule: "@every \(period)s"))
    change(&job)
    return job
}

func timeline(of job: Job) throws -> Timeline {
    Timeline(
        periods: try job.periods.map { stretch in
            Timeline.Period(
                schedule: try stretch.schedule.map { try Schedule(parsing: $0, in: zones) },
                isPaused: stretch.isPaused,
                through: stretch.through
            )
        },
        lastEraEnd: job.eras.map(\.until).max()
    )
}

func plan(
    _ job: Job,
    from cursor: Instant,
    at now: Instant,
    absences: [OutagePeriod] = [],
    limits: PlanLimits = PlanLimits(scheduledTimes: 100_000, runs: 1_000)
) throws -> VerdictPlan {
    VerdictPlan(
        from: cursor,
        at: now,
        along: try timeline(of: job),
        under: VerdictRules(
            misfires: JobPlan.Misfires(job.spec),
            lateAfter: .seconds(5),
            outages: absences
        ),
        within: limits
    )
}

/// The `count` skipped times after second `from`, up to and including second `through`.
func skip(
    _ from: Int64,
    _ through: Int64,
    _ count: Int,
    _ reason: SkipReason
) -> SkipRange {
    SkipRange(from: seconds(from), through: seconds(through), count: count, reason: reason)
}

@Suite struct `A plan of verdicts` {
    typealias Run = VerdictPlan.Run

    @Test func `runs an instant that is on time`() throws {
        let plan = try plan(job(every: 60), from: seconds(-40), at: seconds(21))
        #expect(plan.runs == [Run(seconds(20), .schedule)])
        #expect(plan.skips.isEmpty)
        #expect(plan.to == seconds(20))
        #expect(plan.end == .complete)
    }

    @Test func `does nothing when nothing is due`() throws {
        let plan = try plan(job(every: 60), from: seconds(20), at: seconds(79))
        #expect(plan.to == seconds(20))
        #expect(plan.runs.isEmpty && plan.skips.isEmpty && plan.end == .complete)
    }

    @Test func `decides an instant that is due at this very moment, and never the cursor's own`()
        throws
    {
        #expect(try plan(job(every: 60), from: seconds(20), at: seconds(80)).to == seconds(80))
        #expect(try plan(job(every: 60), from: seconds(80), at: seconds(80)).to == seconds(80))
        #expect(try plan(job(every: 60), from: seconds(80), at: seconds(80)).runs.isEmpty)
    }

    @Test func `runs each of several instants of the last seconds`() throws {
        let plan = try plan(job(every: 1), from: seconds(0), at: seconds(3))
        #expect(plan.runs == (1...3).map { Run(seconds($0), .schedule) })
    }

    @Test func `treats the start deadline as inclusive`()
        throws
    {
        let job = job(every: 86_400) { $0.spec.misfire = .skip }
        let due = try #require(try timeline(of: job).next(after: seconds(0))?.time)
        let before = due.advanced(by: .seconds(-1))
        // The default start deadline is 60 seconds.
        let onTime = try plan(job, from: before, at: due.advanced(by: .seconds(60)))
        #expect(onTime.runs.map(\.scheduledTime) == [due])
        let late = try plan(job, from: before, at: due.advanced(by: .milliseconds(60_001)))
        #expect(late.runs.isEmpty)
        #expect(late.skips.map(\.reason) == [.misfire])
    }

    @Test func `misfire latest catches up once, for the newest missed time`() throws {
        let plan = try plan(job(every: 600), from: seconds(-400), at: seconds(2_100))
        #expect(plan.runs == [Run(seconds(2_000), .catchUp)])
        // The times 200, 800 and 1,400 are skipped; 2,000 is past the start deadline of 60 s.
        #expect(plan.skips == [skip(-400, 1_400, 3, .misfire)])
    }

    @Test func `latest adds no catch-up to a newer run that is on time`() throws {
        let plan = try plan(job(every: 60), from: seconds(-40), at: seconds(330))
        #expect(plan.runs == [Run(seconds(320), .schedule)])
        #expect(plan.skips == [skip(-40, 260, 5, .misfire)])
    }

    @Test func `after a short stall an every-second job runs for the last five seconds only`()
        throws
    {
        // Times up to `lateAfter`, five seconds, ago still run, although later ones are due.
        let plan = try plan(job(every: 1), from: seconds(0), at: seconds(20))
        #expect(plan.runs == (15...20).map { Run(seconds($0), .schedule) })
        #expect(plan.skips == [skip(0, 14, 14, .misfire)])
    }

    @Test func `misfire skip skips missed times and runs the one that is on time`() throws {
        let job = job(every: 60) { $0.spec.misfire = .skip }
        let plan = try plan(job, from: seconds(-40), at: seconds(330))
        #expect(plan.runs == [Run(seconds(320), .schedule)])
        #expect(plan.skips == [skip(-40, 260, 5, .misfire)])
    }

    @Test func `all runs the oldest missed times up to its limit, plus those on time`() throws {
        let job = job(every: 60) { $0.spec.misfire = .all(limit: 2) }
        let plan = try plan(job, from: seconds(-40), at: seconds(330))
        #expect(
            plan.runs == [
                Run(seconds(20), .catchUp), Run(seconds(80), .catchUp),
                Run(seconds(320), .schedule),
            ]
        )
        #expect(plan.skips == [skip(80, 260, 3, .limit)])
    }

    @Test func `beyond the catch-up window nothing runs`() throws {
        let job = job(every: 600) {
            $0.spec.misfire = .all(limit: 100)
            $0.spec.catchUpWindow = .seconds(1_000)
        }
        let plan = try plan(job, from: seconds(-400), at: seconds(2_100))
        #expect(plan.runs == [Run(seconds(1_400), .catchUp), Run(seconds(2_000), .catchUp)])
        // The window reaches back to second 1,100, which excludes the times 200 and 800.
        #expect(plan.skips == [skip(-400, 800, 2, .window)])
    }

    @Test func `a scheduled time belongs to the era that contains it, end included`() throws {
        let job = job(every: 60) {
            $0.eras = [
                Era(schedule: "@every 10s", timeZone: "UTC", isPaused: false, until: seconds(20)),
                Era(schedule: "@every 10s", timeZone: "UTC", isPaused: true, until: seconds(45)),
            ]
            $0.spec.misfire = .all(limit: 100)
        }
        let plan = try plan(job, from: seconds(0), at: seconds(80))
        #expect(
            plan.runs == [
                Run(seconds(10), .catchUp), Run(seconds(20), .catchUp),
                Run(seconds(80), .schedule),
            ]
        )
        #expect(plan.skips == [skip(20, 40, 2, .paused)])
    }

    @Test func `a pause with an end ends by itself`() throws {
        let job = job(every: 10) {
            $0.pause = Pause(reason: "", since: seconds(5), until: seconds(30))
        }
        let plan = try plan(job, from: seconds(0), at: seconds(41))
        #expect(plan.skips == [skip(0, 30, 3, .paused)])
        #expect(plan.runs == [Run(seconds(40), .schedule)])
    }

    @Test func `a trailing pause does not keep latest from catching up`() throws {
        let job = job(every: 10) {
            $0.eras = [
                Era(schedule: "@every 10s", timeZone: "UTC", isPaused: false, until: seconds(25)),
                Era(schedule: "@every 10s", timeZone: "UTC", isPaused: true, until: seconds(300)),
            ]
        }
        let plan = try plan(job, from: seconds(0), at: seconds(305))
        #expect(plan.runs == [Run(seconds(20), .catchUp)])
        // Of the missed times 10 and 20, the later one runs; the 28 from 30 to 300 are paused.
        #expect(plan.skips == [skip(0, 10, 1, .misfire), skip(20, 300, 28, .paused)])
    }

    @Test func `the cursor passes an era in which nothing was due`() throws {
        let job = job(every: 86_400) {
            $0.eras = [Era(schedule: nil, timeZone: "UTC", isPaused: false, until: seconds(7))]
        }
        let plan = try plan(job, from: seconds(0), at: seconds(8))
        #expect(plan.to == seconds(7))
        #expect(plan.runs.isEmpty && plan.skips.isEmpty)
    }

    @Test func `times due during a store outage are skipped only under store_loss skip`()
        throws
    {
        let away = [OutagePeriod(from: seconds(5), through: seconds(30))]
        let skipping = job(every: 10) { $0.spec.storeLoss = .skip }
        let plan1 = try plan(skipping, from: seconds(0), at: seconds(38), absences: away)
        #expect(plan1.skips == [skip(0, 30, 3, .store)])
        #expect(plan1.runs.isEmpty)
        let holding = job(every: 10)
        let plan2 = try plan(holding, from: seconds(0), at: seconds(38), absences: away)
        // Second 30 is within the start deadline and no later time is due, so it is on schedule.
        #expect(plan2.runs == [Run(seconds(30), .schedule)])
    }

    @Test func `without a slot decides only the times before the first run`() throws {
        let job = job(every: 60)
        let plan = try plan(
            job,
            from: seconds(-40),
            at: seconds(330),
            limits: PlanLimits(scheduledTimes: 100, runs: 0)
        )
        #expect(plan.end == .noSlot)
        // The times up to 260 are skipped, which needs no slot; the run at 320 must wait.
        #expect(plan.to == seconds(260))
        #expect(plan.runs.isEmpty)
    }

    @Test func `a skipped year of minutes takes bounded steps and loses nothing`() throws {
        var cursor = seconds(-31_536_000)
        var counted = 0
        var steps = 0
        var runs: [VerdictPlan.Run] = []
        repeat {
            let plan = try plan(
                job(every: 60),
                from: cursor,
                at: seconds(21),
                limits: PlanLimits(scheduledTimes: 10_000, runs: 10)
            )
            #expect(plan.examined <= 10_000)
            counted += plan.skips.reduce(0) { $0 + $1.count }
            runs += plan.runs
            steps += 1
            cursor = plan.to
        } while cursor < seconds(20)
        // A year has 525,600 minutes, and a step takes 10,000; one more time is due at second 20.
        #expect(steps == 53)
        #expect(counted + runs.count == 525_601)
        #expect(runs == [Run(seconds(20), .schedule)])
    }
}

extension Timeline {
    /// The first scheduled time after `time`, paused or not.
    func next(after time: Instant) -> DueTime? {
        var times = DueTimes(periods: periods[...], after: time, through: .endOfTime)
        return times.next()
    }
}
