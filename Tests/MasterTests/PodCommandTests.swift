import API
import Notifier
import LockLease
import MemberAPI
import Messages
import RotaCLI
import TestSupport
import Testing
import Vocabulary

@Suite struct `A job that runs a container image` {
    private static let cronJob = """
        kind: CronJob
        metadata: {name: a}
        spec:
          schedule: '@yearly'
          jobTemplate: {spec: {template: {metadata: {labels: {app: a}}, spec: {
            restartPolicy: OnFailure, containers: [{name: a, image: alpine, args: [$$1]}]}}}}
        """

    /// Imports `cronJob` as job `a`; "no changes" means that the import has altered no setting.
    private func cli(importing options: String) async throws -> TestCLI {
        let cli = try await TestCLI(at: MasterCluster())
        let folder = try TestFolder()
        let path = try folder.write(Self.cronJob, to: "a.yaml")
        #expect(
            await cli.done("job import kubernetes \(path) \(options)").output.contains("no changes")
        )
        withExtendedLifetime(folder) {}
        return cli
    }

    /// Starts the job, and has its node give the run back while the Pod goes on.
    private func leavePod(_ cli: TestCLI) async throws -> (TestRuns, Grant) {
        await cli.done("job run a")
        let runs = try await TestRuns(cli.cluster)
        let run = try #require(try await runs.claimDue().first)
        try await runs.finish([run], as: .returned)
        return (runs, run)
    }

    @Test func `is imported or added as a container`() async throws {
        let cli = try await cli(importing: "--container")
        // The import resolves `$$`, which is how Kubernetes escapes a dollar sign.
        let expected: Value = ["image": "alpine", "argv": ["$1"], "pull": "always"]
        await cli.done("job add b --image alpine --pull always --argv $1")
        #expect(
            try await cli.get("jobs").column("spec").map { $0["container"] } == [
                expected, expected,
            ]
        )
        try await cli.cluster.end()
    }

    @Test func `is imported as a Pod, which refuses what it cannot obey`() async throws {
        let cli = try await cli(importing: "--cluster prod")
        let spec: Value = ["containers": [["name": "a", "image": "alpine", "args": ["$$1"]]]]
        let expected: Value = ["cluster": "prod", "labels": ["app": "a"], "spec": spec]
        #expect(try await cli.get("jobs/a")["spec"]?["pod"] == expected)
        // Each edit is refused with a message that contains these words.
        for (edit, words) in [
            "pod.container=b": "one of a", "pod.spec.restartPolicy=Always": "write retries",
            "pod.spec.nodeName=k1": "nodeSelector", "secrets.A=file:/a": "secretKeyRef",
            "pod.spec.containers[0].image=b": "whole list", "pod.namespace=../a": "a name of",
        ] { #expect(await cli.rota("job set a " + edit).errors.contains(words), "\(edit)") }
        try await cli.cluster.end()
    }

    @Test func `shows a Pod that nobody watches, and kills it by its first run`() async throws {
        let cli = try await cli(importing: "--cluster prod")
        let (runs, first) = try await leavePod(cli)
        #expect(try await cli.get("runs/\(first.run)")["lost"] == false)
        for line in ["status", "why a", "run show a"] {
            #expect(await cli.rota(line).output.contains("its Pod goes on"), "\(line)")
        }
        // Another node adopts the Pod under a new run id, which the leading 7 makes a later one.
        let next = RunID("7" + first.run.text.dropFirst())
        _ = try await cli.cluster.store.applyFlowOrder(
            .adopt(first.key.job, first.run, as: next, by: NodeName("n9"), runs.session),
            posting: []
        )
        await cli.done("kill \(first.run) --yes")
        #expect(try await cli.cluster.store.run(next)?.kill != nil)
        try await cli.cluster.end()
    }

    /// `seconds` is how long ago the first kill was ordered; a second one counts after 30 s.
    @Test(arguments: [(0, RunState.open), (31, .lost)])
    func `gives such a Pod up at a second kill`(seconds: Int, state: RunState) async throws {
        let cli = try await cli(importing: "--cluster prod")
        let (_, grant) = try await leavePod(cli)
        let time = try #require(try await cli.cluster.store.run(grant.run)).claimedAt.advanced(
            by: .seconds(-seconds)
        )
        _ = try await cli.cluster.store.kill(
            KillOrder(run: grant.run, author: "li", grace: nil, requestedAt: time)
        )
        await cli.done("kill \(grant.run) --yes")
        #expect(try await cli.cluster.store.run(grant.run)?.state == state)
        try await cli.cluster.end()
    }

    /// `seconds` is how long the Pod has been unwatched; an incident is raised after 60 s.
    @Test(arguments: [(5, 0), (61, 1)])
    func `raises an alert when nobody takes its Pod over`(seconds: Int, count: Int) async throws {
        let cli = try await cli(importing: "--cluster prod")
        let run = try #require(try await cli.cluster.store.run(leavePod(cli).1.run))
        let now = try #require(run.values.pod?.unwatchedSince).advanced(by: .seconds(seconds))
        var alerts = AlertMachine([])
        alerts.record(open: run, of: JobSpec(task: .pod(PodTask())), at: now)
        #expect(alerts.incidents.count == count)
        try await cli.cluster.end()
    }

    @Test func `gets advice that fits an image`() {
        // On a host the fix is to update a package; in a container it is to use a newer image.
        let finding = CheckResult.zoneData("2020a", lacking: "Asia/Tokyo", at: .epoch)
        #expect(finding.fix.hasPrefix("apt") && finding.forImage.fix.contains("newest image"))
    }

    @Test func `keeps its tenant from being removed while its Pod goes on`() async throws {
        let cli = try await cli(importing: "--cluster prod")
        _ = try await leavePod(cli)
        await cli.done("job rm a --yes")
        #expect(await cli.rota("tenant rm default --yes").errors.contains("runs in progress"))
        try await cli.cluster.end()
    }
}
