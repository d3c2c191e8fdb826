internal import Platform
internal import Vocabulary

/// The runs, processes and cgroups left behind by a runner that died.
struct Orphans {
    let runs: [RunJournal.Entry]
    /// All cgroups, even of runs that are no longer in the journal but left processes behind.
    let groups: [CgroupFolder]
    let journal: RunJournal

    /// How many runs have processes left; a cgroup without a journal entry counts as one.
    func liveCount(in snapshot: ProcessSnapshot) -> Int {
        var names = Set(groups.filter(\.isPopulated).map(\.name))
        for entry in runs where !journal.members(of: entry, in: snapshot).isEmpty {
            names.insert(entry.run.text)
        }
        return names.count
    }

    /// Whether `snapshot` proves that no process is left.
    func areGone(in snapshot: ProcessSnapshot) -> Bool {
        (runs.isEmpty || snapshot.isComplete) && liveCount(in: snapshot) == 0
    }

    /// The orphans of the single run `entry`.
    func only(_ entry: RunJournal.Entry) -> Self {
        Self(runs: [entry], groups: groups.filter { $0.name == entry.run.text }, journal: journal)
    }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        for group in groups where signal == .kill && group.isPopulated { group.kill() }
        let known = runs.flatMap { journal.members(of: $0, in: snapshot) }
        ProcessTree.signal(signal, known + groups.flatMap(\.members))
    }
}
