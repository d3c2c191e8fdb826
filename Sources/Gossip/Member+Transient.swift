// Members that come and go, as the replicas of a StatefulSet do.

extension Member {
    /// The tag of a member that nobody misses once it has said goodbye.
    package static let transientTag = "rota.transient"

    /// Whether lists and checks leave it out; one that has failed is still missed.
    package var isForgotten: Bool { state == .left && tags[Self.transientTag] != nil }
}
