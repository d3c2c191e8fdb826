// Methods with which a back end loads the records it has read into a slice of the store.

package import Vocabulary

extension StoreModel {
    package mutating func add(_ object: ObjectRecord) {
        objects[object.key] = object
    }

    package mutating func add(_ cursor: JobCursor) {
        jobs[cursor.uid] = Job(cursor: cursor)
    }

    package mutating func add(_ session: SessionView) {
        sessions[session.id] = Session(view: session)
    }

    package mutating func add(_ run: StoredRun) {
        runs[run.record.id] = run
        if run.record.state.isOpen { openRuns.insert(run.record.id) }
    }

    package mutating func add(_ waiting: PendingTrigger) {
        pending[waiting.trigger.id] = waiting
    }

    package mutating func add(_ timer: TimerRecord) {
        set(timer, as: timer.id)
    }

    /// Adds a skip that the call only reads, so its age does not matter.
    package mutating func add(_ skip: SkipRange, of job: UID) {
        jobs[job]?.skips[skip.through] = StoredSkip(range: skip, at: .epoch)
    }
}
