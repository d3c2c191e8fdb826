/// A job reduced to what decides when and where it runs, so that similar jobs can share one copy.
package struct JobOutline: Hashable, Sendable {
    /// The tenant whose calendars the job uses, and whose quota it counts against.
    package let tenant: String
    /// The job, with its task reduced to what it requires of a node: workers, podman or a cluster.
    package let job: Job

    package init(of job: Job, in tenant: String) {
        self.tenant = tenant
        var spec = JobSpec(task: .shell(ShellTask(command: "")), schedule: job.spec.schedule)
        if case .worker(var task) = job.spec.task {
            (task.payload, task.exitsIfUnresponsive) = (.null, false)
            spec.task = .worker(task)
        }
        if job.spec.hasContainer { spec.task = .container(ContainerTask(image: .placeholder)) }
        if let pod = job.spec.pod { spec.task = .pod(PodTask(anyOf: pod.site.cluster)) }
        spec.timeZone = job.spec.timeZone
        spec.rules = job.spec.rules
        spec.misfire = job.spec.misfire
        spec.startDeadline = job.spec.startDeadline
        spec.catchUpWindow = job.spec.catchUpWindow
        spec.storeLoss = job.spec.storeLoss
        spec.selector = job.spec.selector
        spec.route = job.spec.route
        spec.timers = job.spec.timers
        func times(of old: Pause) -> Pause { Pause(reason: "", since: old.since, until: old.until) }
        var outline = Job(spec: spec, pause: job.pause.map(times), eras: job.eras)
        outline.plannedPauses = job.plannedPauses.map(times)
        outline.decidedAhead = job.decidedAhead
        self.job = outline
    }
}
