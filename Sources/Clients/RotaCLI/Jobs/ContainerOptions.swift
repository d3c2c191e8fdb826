internal import CommandTable
internal import Manifests
internal import Vocabulary

/// Builds the `container` field of a job's spec from `job add`'s options.
enum ContainerOptions {
    static let image = Option.text("image", "IMAGE", "Run in a container of this image")
    private static let mount = Option.repeated(
        "mount",
        "HOST:PATH",
        "Mount a host path in the container; append :ro for read-only"
    )
    private static let network = ContainerTask.option(\.network, "KIND", "The container's network")
    private static let pull = ContainerTask.option(\.pull, "WHEN", "When the image is pulled")

    static let all = [image] + [mount, network, pull].map { $0.only(with: image.name) }

    /// Returns the container task; `command`, if given, overrides the image's own command.
    static func task(_ command: ShellOptions.Command?, _ given: Invocation) throws(Failure) -> Value
    {
        var task = WrittenFields<ContainerTask>()
        task.members = try ShellOptions.sharedFields(given)
        if case .line(let line) = command {
            task[\.entrypoint] = .of([given.text("shell-program") ?? ShellTask.blank.shell, "-c"])
            task[\.arguments] = .of([line])
        }
        if case .program(let arguments) = command { task[\.arguments] = .of(arguments) }
        task[\.image] = given.textValue(image.name)
        task[\.mounts] = given.listValue(mount.name)
        task[\.network] = given.textValue(network.name)
        task[\.pull] = given.textValue(pull.name)
        return .object(task.members)
    }
}
