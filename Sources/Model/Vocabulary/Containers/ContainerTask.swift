// What a container task runs, and what it sees of its host.

/// An image, run by podman as a user of the node's host.
package struct ContainerTask: Hashable, ProcessTask {
    package enum Network: String, CaseIterable, Hashable, Sendable {
        /// It reaches other machines, and not its host's loopback.
        case `private`
        case host
        /// It has only a loopback of its own.
        case unconnected = "none"
    }

    /// When the image is fetched from its registry.
    package enum Pull: String, CaseIterable, Hashable, Sendable {
        case missing, always, never
    }

    /// The tag of a node that runs containers.
    package static let nodeTag = "rota.containers"
    /// The result that names the image of a run by its digest.
    package static let imageResult = "rota_image"

    package var image: ImageName
    /// In place of the image's `ENTRYPOINT`, and then without its `CMD`; empty: the image's.
    package var entrypoint: [String] = []
    /// In place of the image's `CMD`; empty: the image's.
    package var arguments: [String] = []
    /// A path in the container; `nil`: the image's.
    package var directory: String?
    package var environment: [String: String] = [:]
    package var input: String?
    package var user: String?
    package var mounts: [Mount] = []
    package var network = Network.private
    package var pull = Pull.missing
    package var pullTimeout = Duration.seconds(600)
    package var limits = TaskLimits()
    package var successCodes: [Int] = []
    package var skipCodes: [Int] = []

    package init(image: ImageName) {
        self.image = image
    }

    /// All that it says of its command.
    package var words: [String] { entrypoint + arguments }
}

extension JobSpec {
    package var hasContainer: Bool { if case .container = task { true } else { false } }
}
