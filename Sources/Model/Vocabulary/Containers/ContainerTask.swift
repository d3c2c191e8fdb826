// A container task: its image and command, and its access to the host.

/// An image, run by podman as a user of the node's host.
package struct ContainerTask: Hashable, ProcessTask {
    package enum Network: String, CaseIterable, Hashable, Sendable {
        /// The container can reach other machines, but not the host's loopback.
        case `private`
        case host
        /// The container has only its own loopback.
        case unconnected = "none"
    }

    /// When the image is fetched from its registry.
    package enum Pull: String, CaseIterable, Hashable, Sendable {
        case missing, always, never
    }

    /// The tag of a node that runs containers.
    package static let nodeTag = "rota.containers"
    /// The name of the run result that identifies the image by its digest.
    package static let imageResult = "rota_image"

    package var image: ImageName
    /// If not empty, overrides the image's `ENTRYPOINT` and drops its `CMD`.
    package var entrypoint: [String] = []
    /// If not empty, overrides the image's `CMD`.
    package var arguments: [String] = []
    /// The working directory in the container; `nil` to use the image's.
    package var directory: String?
    package var environment: [String: String] = [:]
    package var input: String?
    /// The user of the host, not of the container, as whom podman runs.
    package var user: String?
    /// The user and group id in the container that correspond to ``user``; `nil` for root.
    package var mappedUser: Int?
    /// Whether a small init program is process 1, instead of the image's own program.
    package var hasInit = true
    /// The size of `/dev/shm` in bytes; `nil` for podman's default.
    package var sharedMemory: Int?
    package var registryUser: String?
    /// A template that names one of the job's secrets.
    package var registryPassword: String?
    package var mounts: [Mount] = []
    package var network = Network.private
    package var pull = Pull.missing
    package var pullTimeout = Duration.seconds(600)
    package var limits = TaskLimits()
    package var successCodes: [Int] = []
    package var skipCodes: [Int] = []
    package var failurePattern: String?

    package init(image: ImageName) {
        self.image = image
    }

    package var commandLine: [String] { entrypoint + arguments }
}

extension JobSpec {
    package var hasContainer: Bool { if case .container = task { true } else { false } }

    /// Whether the job has container fields that release 0.3.0 does not know.
    package var hasNewerContainerFields: Bool {
        guard case .container(let task) = task else { return false }
        return task.mappedUser != nil || !task.hasInit || task.sharedMemory != nil
            || task.registryPassword != nil
    }
}
