internal import Platform
internal import Vocabulary

/// The commands and the output of the program that runs containers, from version 4.3 on.
///
/// - SeeAlso: podman(1).
package enum Podman {
    enum Response: Equatable, Sendable {
        /// The call succeeded and printed these words.
        case done([String])
        case failed(String)
    }

    /// The timeout of calls other than pull and attach; some storage drivers copy the whole image.
    static let timeout = Duration.seconds(300)

    /// The environment variables that podman inherits from the runner.
    private static let inherited = [
        "CONTAINERS_CONF", "CONTAINERS_REGISTRIES_CONF", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY",
        "http_proxy", "https_proxy", "no_proxy",
    ]

    /// The path of podman; `nil` if it is not installed.
    package static var program: String? { path(of: "podman") }

    /// Debian's packages that containers need, if this host has none of the programs listed below.
    package static var missingPackages: [String] {
        let programs = [
            "podman": ["podman"], "uidmap": ["newuidmap"], "catatonit": ["catatonit"],
            "slirp4netns": ["slirp4netns", "pasta"],
        ]
        return programs.filter { $1.allSatisfy { path(of: $0) == nil } }.keys.sorted()
    }

    static func command(_ words: [String], as user: HostUser) -> ChildCommand {
        var command = ChildCommand(
            program: program ?? "/usr/bin/podman",
            arguments: ["--cgroup-manager=cgroupfs", "--events-backend=none", "--log-level=error"]
                + words,
            environment: [
                "PATH": TaskVariables.searchPath, "HOME": user.home, "USER": user.name,
                // With a bus, podman would have systemd move it out of the runner's cgroups.
                "DBUS_SESSION_BUS_ADDRESS": "unix:path=/dev/null",
            ],
            directory: "/"
        )
        for name in inherited { command.environment[name] = ProcessVariables.value(of: name) }
        command.identity = user.userID == HostUser.ownID ? nil : user
        command.diesWithParentThread = true
        return command
    }

    /// The command that kills and removes a container, if it exists, and its image's volumes.
    static func removal(of name: String, as user: HostUser) -> ChildCommand {
        command(["rm", "--force", "--time=0", "--volumes", "--ignore", name], as: user)
    }

    /// Whether podman refuses all work because it still tracks containers whose processes are gone.
    static func needsRepair(_ failure: String) -> Bool {
        failure.contains("invalid internal status")
    }

    static func meansNoImage(_ failure: String) -> Bool { failure.contains("image not known") }

    /// Whether podman, or a library of it, would act on a variable of this name.
    static func isAffectedBy(variable name: String) -> Bool {
        let prefixes = [
            "_", "BUILDAH", "CNI_", "CONMON", "CONTAINER", "DBUS_", "LISTEN_", "OCI", "PODMAN",
            "REGISTRIES_", "REGISTRY_AUTH", "SSL_CERT_", "STORAGE_DRIVER", "STORAGE_OPTS", "XDG_",
        ]
        let names = ["DOCKER_CONFIG", "DOCKER_HOST", "GODEBUG", "HOME", "NOTIFY_SOCKET", "TMPDIR"]
        return UnsafeVariables.loadsCode(name) || (names + inherited + ["USER"]).contains(name)
            || prefixes.contains { name.hasPrefix($0) }
    }

    private static func path(of program: String) -> String? {
        (TaskVariables.searchPath + ":/usr/libexec/podman").split(separator: ":")
            .map { "\($0)/\(program)" }.first(where: FileStore.exists)
    }
}

extension Podman.Response {
    init(_ exit: ChildExit, output: [UInt8], errors: [UInt8]) {
        guard exit != .code(0) else {
            let text = String(decoding: output, as: UTF8.self)
            self = .done(text.split(whereSeparator: \.isWhitespace).map(String.init))
            return
        }
        let lines = String(decoding: errors, as: UTF8.self).split(whereSeparator: \.isNewline)
        let prefix = "Error: "  // The message is the last such line and all lines after it.
        let last = lines.lastIndex { $0.hasPrefix(prefix) }.map {
            lines[$0...].joined(separator: " ").dropFirst(prefix.count)
        }
        let words = last ?? lines.last ?? "podman failed without an error message"
        self = .failed(String(words).sanitized.truncated(to: 600))
    }
}
