// Which containers the owner of this host allows.

internal import Vocabulary

/// A pattern of allowed images, from an `image` line of the host's rule file.
struct ImagePattern: Equatable, Sendable, CustomStringConvertible {
    private enum Scope: Equatable {
        /// Every image whose registry and path start with this prefix, which ends in a slash.
        case below(String)
        /// Every tag of one image.
        case repository(String)
        /// One exact tag or digest.
        case reference(String)
    }

    let description: String
    private let scope: Scope

    /// Reads the name of an image, or a beginning of such names that ends with `/`.
    init?(_ text: String) {
        description = text
        // Append two segments, or `docker.io/` would match only `docker.io/library/`.
        let rest = text.hasSuffix("/") ? "a/b" : ""
        guard let name = ImageName(text + rest) else { return nil }
        if !rest.isEmpty {
            scope = .below(String(name.repository.dropLast(rest.count)))
        } else if name.tag == nil, name.digest == nil {
            scope = .repository(name.repository)
        } else {
            scope = .reference(name.reference)
        }
    }

    func allows(_ image: ImageName) -> Bool {
        switch scope {
        case .below(let beginning): image.repository.hasPrefix(beginning)
        case .repository(let repository): image.repository == repository
        case .reference(let reference): image.reference == reference
        }
    }
}

extension HostRule {
    /// Whether at least one image is allowed for some tenant.
    package var allowsContainers: Bool {
        !images.isEmpty || tenants.values.contains { !$0.images.isEmpty }
    }

    /// The default users of containers, over all tenants; `own` is the node's default task user.
    package func containerUsers(own: String) -> [String] {
        // The empty name stands for all tenants that have no lines of their own.
        let names = served.names ?? Set(tenants.keys).union([""])
        let rules = names.map { tenants[$0] ?? TenantRule() }
        let allowed = rules.filter { !images.isEmpty || !$0.images.isEmpty }
        return Set(allowed.map { $0.users.first ?? own }).sorted()
    }

    /// Checks a container task, and returns it with its effective limits.
    ///
    /// `own` is the default user for tasks.
    ///
    /// - Throws: ``HostDeniedError`` naming what is not allowed, and the line that would allow it.
    func permit(container task: ContainerTask, own: String) throws(HostDeniedError) -> ContainerTask
    {
        try check(user: task.user ?? own, own: own)
        guard images.contains(where: { $0.allows(task.image) }) else {
            let line = "image \(task.image.repository)"
            throw refusal("the image \(task.image.reference)", missingLine: line)
        }
        for mount in task.mounts where !allows(mount) {
            let value = mount.source + (mount.isReadOnly ? ":ro" : "")
            let access = mount.isReadOnly ? "read" : "write"
            throw refusal("a container to \(access) \(mount.source)", missingLine: "mount \(value)")
        }
        guard task.network != .host || allowsHostNetwork else {
            throw refusal("a container in the host's network", "write network: private")
        }
        try check(task.limits)
        // Without cgroups, shared memory would not count towards the rule's limit.
        if let wanted = task.sharedMemory, let most = limits.memory, wanted > most {
            throw refusal("more shared memory than its memory limit", "lower shared_memory")
        }
        return modified(task) { $0.limits = task.limits.within(limits) }
    }

    /// Allows only exact paths: below an allowed folder, a container could plant any link.
    private func allows(_ mount: Mount) -> Bool {
        mounts.contains {
            $0.source.utf8.elementsEqual(mount.source.utf8) && (mount.isReadOnly || !$0.isReadOnly)
        }
    }
}
