// Lines of JSON as what workers send: each as a poll, and all as reports about one run.

internal import Documents
internal import Vocabulary
internal import Workers

private let app = AppName("billing", in: "shop")

func fuzzReports(_ bytes: [UInt8]) {
    var run = Run()
    for line in bytes.split(separator: 0x0A) {
        guard let value = try? JSON.parse(Array(line)) else { continue }
        readPoll(value)
        readAnswer(value)
        do throws(Problem) {
            let report = try WorkReport(value, tenant: app.tenant)
            checkPassingOn(report)
            for item in report.items { run.hear(item, from: report.worker) }
        } catch {
            checkRefusal(error)
        }
    }
}

/// A run as its runner keeps it, with what has been granted so far.
private struct Run {
    private var now = MonotonicInstant(sinceBoot: .seconds(1))
    private var lease: WorkerLease?
    private var starter: String?

    init() {
        lease = WorkerLease(app: app, fence: FencingToken(7), at: now)
    }

    mutating func hear(_ item: WorkReport.Item, from worker: WorkerID) {
        now = now.advanced(by: .seconds(4))
        guard let outcome = lease?.handle(item, from: worker, at: now) else { return }
        guard outcome.response != WorkResponse.refusal else {
            return check(outcome.output.isEmpty && outcome.end == nil, "a refusal has effects")
        }
        check(worker.app == app && item.fence == FencingToken(7), "a stranger was heard")
        check(starter != nil || item.state == .started, "a run goes on that has not started")
        check(starter ?? worker.name == worker.name, "two workers have the run")
        starter = worker.name
        guard let end = outcome.end else {
            // A report whose answer was lost is sent again.
            let again = lease?.handle(item, from: worker, at: now)
            return check(again?.output == [], "output was taken twice")
        }
        let reason = end.reason?.text ?? ""
        check(reason == reason.sanitized && reason.utf8.count < 4_200, "\(end)")
        check(end.retry ?? .zero <= .seconds(7 * 86_400), "\(end)")
        lease = nil
    }
}

/// Runners and other nodes read what a node has checked, and must read the same.
private func checkPassingOn(_ report: WorkReport) {
    let value = try? JSON.parse(JSON.bytes(report.value))
    guard let again = value.flatMap({ try? WorkReport(forwarded: $0) }) else {
        return check(false, "a report cannot be passed on: \(report)")
    }
    check(again.worker == report.worker, "another worker: \(report)")
    let isSame = again.items.elementsEqual(report.items) {
        $0.run == $1.run && $0.fence == $1.fence && $0.state == $1.state && $0.why == $1.why
            && $0.retry == $1.retry
    }
    check(isSame, "other runs: \(report)")
}

private func readPoll(_ value: Value) {
    do throws(Problem) {
        let poll = try WorkPoll(value, tenant: app.tenant)
        check((.zero ... .seconds(60)).contains(poll.wait), "\(poll)")
        check((0...1_000).contains(poll.slots.free), "\(poll)")
        check(poll.worker.app.tenant == app.tenant, "a worker chose its tenant")
    } catch {
        checkRefusal(error)
    }
}

/// Whatever another node answers, workers are told to report at a sane rate.
private func readAnswer(_ value: Value) {
    var answer = WorkResponse()
    answer.merge(value)
    check((50...2_000).contains(answer.value["beat_ms"]?.integer ?? 0), "\(answer)")
    check(answer.lease <= WorkResponse().lease, "\(answer)")
}

private func checkRefusal(_ problem: Problem) {
    check(problem.errors.count == 1 && problem.errors[0].pointer.hasPrefix("#/"), "\(problem)")
    check(problem.detail == problem.detail.sanitized, "control characters: \(problem)")
    check(problem.detail.utf8.count < 400, "a long refusal: \(problem)")
}
