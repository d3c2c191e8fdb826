// The fields of a container task.

package import Fields
internal import Messages
package import Vocabulary

extension ContainerTask: Document {
    package static let blank = Self(image: .placeholder)

    package static let table = FieldTable<Self>(commandFields, environmentFields, runFields)

    /// The task's format: a mapping, or just the image name if no other field is set.
    package static let format = table.format.or(Format<ImageName>.image) {
        $0.string != nil
    } expand: {
        Self(image: $0)
    } shorten: { task in
        task == Self(image: task.image) ? task.image : nil
    }

    private static let commandFields: [Field<Self>] = [
        Field(
            "image",
            \.image,
            Format<ImageName>.image,
            help: "The image, with a tag or a digest. The default registry is `docker.io`.",
            example: "registry.example/report:1.4"
        )
        .required(write: "the name of an image"),
        Field(
            "argv",
            \.arguments,
            .argumentList.refined(Format.fitsCommandLine),
            help: "The arguments that replace the image's `CMD`.",
            example: ["report", "--full"]
        )
        .known(as: "args", "cmd", "command"),
        Field(
            "entrypoint",
            \.entrypoint,
            .argumentList.refined(Format.fitsCommandLine),
            help: "The command that replaces the image's `ENTRYPOINT`; its `CMD` is then ignored.",
            example: ["/bin/sh", "-c"]
        ),
        Field(
            "init",
            \.hasInit,
            .flag,
            help: "Whether an init program is process 1. Turn it off if the image brings its own."
        ),
    ]

    private static let environmentFields: [Field<Self>] = [
        Field(
            "directory",
            \.directory,
            .path,
            help: "The working directory in the container. By default, the image's.",
            example: "/app"
        )
        .known(as: "workdir", "working_dir"),
        environmentField(\.environment),
        inputField(\.input),
        userField(
            \.user,
            idAdvice: "the name of a user of the host, or set map_user for an id in the container"
        ),
        Field(
            "map_user",
            \.mappedUser,
            .integer(in: 1...65_535),
            help:
                "The user id that the task runs under in the container, and that owns its mounts.",
            example: 1_000
        ),
        Field(
            "mounts",
            \.mounts,
            .list(of: Format<Mount>.mount, count: Limits.mounts),
            help: "Host paths to mount, as `HOST:CONTAINER`; add `:ro` for read-only.",
            example: ["/srv/in:/in:ro"]
        )
        .known(as: "volumes")
        .checked { task, members in
            var targets: Set<String> = []
            for mount in task.mounts where !targets.insert(mount.target).inserted {
                members.report(\.mounts, Reasons.tasks.mountedTwice(mount.target))
            }
        },
        Field(
            "network",
            \.network,
            .enumeration,
            help: """
                The container's network: its own with outbound access (`private`), the host's, or \
                none.
                """
        ),
        Field(
            "shared_memory",
            \.sharedMemory,
            .size(in: Limits.taskMemory),
            help: "The size of `/dev/shm`. By default, 64 MB.",
            example: "1GiB"
        )
        .known(as: "shm_size"),
        limitsField(\.limits),
    ]

    private static let runFields: [Field<Self>] = [
        Field(
            "pull",
            \.pull,
            .enumeration,
            help: "When the image is pulled: if the node lacks it, before each run, or never."
        )
        .known(as: "pull_policy"),
        Field(
            "pull_timeout",
            \.pullTimeout,
            .duration(in: Limits.pullTimeout),
            help: "How long a pull may take.",
            example: "30m"
        ),
        Field(
            "registry_user",
            \.registryUser,
            .text(bytes: 512),
            help: "The user name for the image's registry.",
            example: "robot"
        ),
        Field(
            "registry_password",
            \.registryPassword,
            .secretTemplate(bytes: 512),
            help: "A reference to the secret with the password for the image's registry.",
            example: "{{secret.TOKEN}}"
        )
        .checked { task, members in
            guard (task.registryUser == nil) != (task.registryPassword == nil) else { return }
            members.report(\.registryPassword, Reasons.tasks.registryLoginIncomplete())
        },
        successField(rule: \.success),
        skipField(\.skipCodes),
    ]
}

extension Format<ImageName> {
    fileprivate static var image: Self {
        parsed(
            .phrase(
                forms: ["NAME:TAG", "NAME@sha256:HEX"],
                pattern: "^[a-z0-9][A-Za-z0-9._:/@-]*$"
            ),
            advice: "an image such as registry.example/report:1.4, with its name in lower case",
            parse: { ImageName($0) },
            text: { $0.text }
        )
    }
}

extension Format<Mount> {
    fileprivate static var mount: Self {
        parsed(
            .phrase(forms: ["HOST:CONTAINER", "HOST:CONTAINER:ro"], pattern: "^/"),
            advice: "two paths that start with /, such as /srv/out:/out or /srv/in:/in:ro",
            parse: { Mount($0) }
        )
    }
}
