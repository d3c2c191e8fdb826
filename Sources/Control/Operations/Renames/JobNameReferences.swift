internal import Manifests
internal import Messages
internal import Vocabulary

/// A tenant's objects that select jobs by name and are not updated by a rename; pure.
struct JobNameReferences {
    let silences: [Silence]
    let incidents: [Incident]
    let windows: [MaintenanceWindow]

    /// Warnings about references that the rename does not update.
    ///
    /// - Throws: If a maintenance window covers the job, because windows find jobs by name.
    func warnings(renaming old: String, _ spec: JobSpec, to new: String) throws -> [Reason] {
        let reasons = Problems.renames
        if let window = windows.first(where: { $0.covers(old) }) {
            throw reasons.inWindow(old, window.id)
        }
        var warnings: [Reason] = []
        if spec.task.kind == .ping || spec.hook != nil || spec.timers != nil {
            warnings.append(reasons.addressChanges(old, new))
        }
        for silence in silences {
            let isSilenced = silence.selector.matches(.init(new, spec))
            guard isSilenced != silence.selector.matches(.init(old, spec)) else { continue }
            warnings.append(reasons.changesSilence(silence.id, isSilenced))
        }
        if incidents.contains(where: { $0.topic.job?.name == old }) {
            warnings.append(reasons.endsIncidents(old))
        }
        return warnings + [reasons.leavesRecords(old)]
    }
}
