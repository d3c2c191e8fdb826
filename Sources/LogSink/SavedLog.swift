// A stretch of a log on its way into a backup and out of it.

package import Vocabulary

/// One page of a run's log as a backup holds it; the last page of each log is complete.
package struct SavedLog: Equatable, Sendable {
    package let run: RunID
    package let job: UID
    /// The node that ran it; its name says where members look for the log.
    package let node: NodeName
    /// Where the page was read from.
    package let offset: Int64
    package let page: LogPage
    /// What the run said of itself; only the first page has it.
    package var facts = RunFacts()

    package init(of run: RunRecord, from offset: Int64, _ page: LogPage) {
        self.run = run.id
        job = run.key.job
        node = run.node
        self.offset = offset
        self.page = page
    }

    /// The page as a document.
    package var value: Value {
        [
            "run": .string(run.text), "job": .string(job.text), "node": .string(node.text),
            "from": .integer(offset), "page": page.value, "facts": facts.value,
        ]
    }

    /// Reads a list of what ``value`` wrote, or `nil` for anything else.
    package static func all(in list: Value) -> [Self]? {
        guard let items = list.array else { return nil }
        let logs = items.compactMap { Self($0) }
        return logs.count == items.count ? logs : nil
    }

    private init?(_ value: Value) {
        guard let run = value["run"]?.string, let job = value["job"]?.string,
            let node = value["node"]?.string, let offset = value["from"]?.integer,
            let page = value["page"].flatMap({ LogPage($0) }),
            let facts = value["facts"].flatMap({ RunFacts($0) })
        else { return nil }
        self.run = RunID(run)
        self.job = UID(job)
        self.node = NodeName(node)
        self.offset = offset
        self.page = page
        self.facts = facts
    }
}
