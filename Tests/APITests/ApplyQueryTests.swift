import API
import Manifests
import Testing

/// `prunes` is --prune, `named` is --prune-kind, and `kinds` is what the apply prunes in the end.
///
/// The named kinds are always pruned. Without a set, --prune adds jobs. With a set, it selects all
/// kinds unless some are named.
@Test(
    arguments: [
        (nil, true, [], [.job]), (nil, true, [.pool], [.job, .pool]), ("shop", false, [], []),
        ("shop", true, [], Set(ManifestKind.allCases)), ("shop", true, [.pool], [.pool]),
        ("shop", false, [.pool], [.pool]),
    ] as [(String?, Bool, [ManifestKind], Set<ManifestKind>)]
)
func `an apply prunes the kinds that its set and options imply`(
    set: String?,
    prunes: Bool,
    named: [ManifestKind],
    kinds: Set<ManifestKind>
) {
    var query = ApplyQuery()
    query.marking = SetAssignment(set)
    query.prunes = prunes
    query.prunedKinds = named.map { OpenEnum($0) }
    #expect(query.pruned == kinds)
}
