// The etcd index that lists runs by tenant, node and failure, and how up to date it is.

internal import LockLease
internal import Vocabulary

/// One list of run ids in the index.
enum RunList {
    case tenant(String)
    case node(NodeName)
    /// The runs with a state in ``RunState/failures``, for one tenant or for all.
    case failures(String?)

    /// Returns the most selective list that contains every run matching `filter`, if any.
    static func covering(_ filter: RunFilter) -> Self? {
        if !filter.states.isEmpty, filter.states.isSubset(of: RunState.failures) {
            return .failures(filter.tenant)
        }
        return filter.node.map(Self.node) ?? filter.tenant.map(Self.tenant)
    }

    static func containing(_ run: RunRecord) -> [Self] {
        let lists: [Self] = [.tenant(run.name.tenant), .node(run.node)]
        guard RunState.failures.contains(run.state) else { return lists }
        return lists + [.failures(nil), .failures(run.name.tenant)]
    }
}

/// The progress of the run index.
struct RunIndexState {
    /// The revision through which the index is current and at which this state was written, or 0.
    var revision: Int64 = 0
    /// The key of the first record that is not indexed yet; empty once all are.
    var resumeKey: [UInt8] = []

    var isComplete: Bool { revision > 0 && resumeKey.isEmpty }
}

extension RunIndexState: StoreEncodable {
    func write(to writer: inout ByteWriter) {
        writer.put(revision)
        writer.put(resumeKey)
    }

    /// A state that is missing or unreadable stands for an index that has to be built.
    init(_ response: RangeResponse) {
        var reader = ByteReader(response.entries.first?.value ?? [])
        self = ifValid { try Self(revision: reader.number(), resumeKey: reader.data()) } ?? Self()
    }
}
