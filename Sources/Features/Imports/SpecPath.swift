internal import Fields
internal import Manifests
internal import Vocabulary

/// The dotted paths that imported fields are written to, as manifests spell them.
enum SpecPath {
    static let timeZone = JobSpec.name(of: \.timeZone)
    static let firstDay = ScheduleRules.name(of: \.bounds.first)
    static let lastDay = ScheduleRules.name(of: \.bounds.last)
    static let cooldown = FlowSpec.name(of: \.cooldown)
    static let catchUpWindow = JobSpec.name(of: \.catchUpWindow)
    static let nodeLoss = JobSpec.name(of: \.nodeLoss)
    static let killGrace = JobSpec.name(of: \.killGrace)
    static let startDeadline = JobSpec.name(of: \.startDeadline)
    static let backoffLimit = "retries." + RetryPolicy.name(of: \.backoffLimit)
    static let expectedBody = "\(TaskKind.http.rawValue).\(HTTPTask.name(of: \.expectedBody))"
}
