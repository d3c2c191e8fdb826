internal import Runner
internal import Vocabulary

/// The protocol versions and the host rule that a runner has named in the handshake.
struct RunnerRelease {
    /// The newest protocol version that the runner speaks.
    let version: Int64
    /// Whether the runner shares a protocol version with this node.
    let isCompatible: Bool
    /// How the runner differs from one that this node would start now, if it does.
    private(set) var mismatch: RunnerMismatch?

    init(speaking versions: ProtocolVersions = runnerProtocolVersions) {
        version = versions.newest
        isCompatible = versions.common(with: runnerProtocolVersions) != nil
        if isOlder { mismatch = .olderRelease(canIsolateTenants: version >= 3) }
    }

    var isOlder: Bool { version < runnerProtocolVersions.newest }
    var supportsFlows: Bool { version >= 2 }

    /// Records that the runner reads another rule file, unless it already cannot isolate tenants.
    mutating func record(ruleFile path: String, expecting expected: String) {
        guard path != expected, mismatch?.isolatesTenants != false else { return }
        mismatch = .otherRule(path: path)
    }
}
