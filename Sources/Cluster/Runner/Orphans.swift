// What is left of the runs of a runner that has died: processes, and cgroups.

internal import Platform
internal import Vocabulary

/// Runs of a previous life, and every cgroup that it made.
struct Orphans {
    let runs: [RunJournal.Entry]
    /// Also of runs that are noted no longer: their processes were given up on.
    let groups: [CgroupFolder]
    let journal: RunJournal

    /// How many runs have processes left; a cgroup of a run without a note counts as one.
    func living(in snapshot: ProcessSnapshot) -> Int {
        var names = Set(groups.filter(\.isPopulated).map(\.name))
        for entry in runs where !journal.members(of: entry, in: snapshot).isEmpty {
            names.insert(entry.run.text)
        }
        return names.count
    }

    /// Whether nothing is left, as far as `snapshot` can say so.
    func areGone(in snapshot: ProcessSnapshot) -> Bool {
        (runs.isEmpty || snapshot.isWhole) && living(in: snapshot) == 0
    }

    /// Those of one run.
    func only(_ entry: RunJournal.Entry) -> Self {
        Self(runs: [entry], groups: groups.filter { $0.name == entry.run.text }, journal: journal)
    }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        for group in groups where signal == .kill && group.isPopulated { group.kill() }
        let known = runs.flatMap { journal.members(of: $0, in: snapshot) }
        ProcessTree.signal(signal, known + groups.flatMap(\.members))
    }
}
