// Members that come and go, as the replicas of a StatefulSet do.

extension Member {
    /// The tag of a member that is not reported as missing after it leaves gracefully.
    package static let transientTag = "rota.transient"

    /// Whether listings and checks omit this member; a failed one is still reported.
    package var isHidden: Bool { state == .left && tags[Self.transientTag] != nil }
}
