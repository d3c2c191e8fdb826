// Containers without podman: the order of its calls, its arguments, and what the host allows.

import Platform
import Testing
import Vocabulary

@testable import Runner

private let digest = "sha256:" + String(repeating: "a", count: 64)

private func task(_ image: String = "r.example/shop/a:1") throws -> ContainerTask {
    ContainerTask(image: try #require(ImageName(image)))
}

@Suite struct `The life of a container` {
    /// The events of a run whose image has to be pulled, and whose task exits with 125.
    ///
    /// After `begun` come the results of findImage, pull, findImage, create, prepare, findProcess,
    /// the confinement, attach and readExit. So the event at index 4 answers `create`.
    private static let normalRun: [ContainerMachine.Event] = [
        .begun, .responded(.failed("image not known")), .responded(.done([])),
        .responded(.done(["id", digest])), .responded(.done([])), .responded(.done([])),
        .responded(.done(["42"])), .confined(failure: nil), .responded(.failed("exit 125")),
        .responded(.done(["exited", "125"])),
    ]

    private func actions(
        _ events: some Sequence<ContainerMachine.Event>,
        pull: ContainerTask.Pull = .missing
    ) throws -> [ContainerMachine.Action] {
        var task = try task()
        task.pull = pull
        var machine = ContainerMachine(task)
        return events.flatMap { machine.handle($0) }
    }

    /// Podman itself exits with 125 when it fails, but here the task has exited with that code.
    @Test func `ends with the task's own code, even one that podman uses`() throws {
        #expect(
            try actions(Self.normalRun) == [
                .call(.findImage), .note("pulling r.example/shop/a:1"), .call(.pull),
                .call(.findImage), .recordImage("r.example/shop/a@" + digest),
                .call(.create(imageID: "id")), .call(.prepare), .call(.findProcess), .confine(42),
                .call(.attach), .call(.readExit), .signal(.kill), .end(.exit(.code(125))),
                .cleanUp(isCreated: true),
            ]
        )
    }

    @Test(arguments: 1...6)
    func `has no exit code if a call fails before the task`(eventCount: Int) throws {
        // The failure replaces the event at index `eventCount`, and index 2 answers `pull`.
        let reason =
            eventCount == 2
            ? Reasons.endings.pullFailed("r.example/shop/a:1", "no")
            : Reasons.endings.containerNotStarted("no")
        let last = try actions(Self.normalRun.prefix(eventCount) + [.responded(.failed("no"))])
            .suffix(2)
        // From index 4 on, `create` has been called, so a container may exist.
        #expect(last == [.end(.failed(reason)), .cleanUp(isCreated: eventCount >= 4)])
    }

    @Test(arguments: 1...6)
    func `never starts after a stop`(eventCount: Int) throws {
        // The stop arrives during a call, whose normal result follows it.
        let stop = ContainerMachine.Event.stop(.terminate, hasProgram: false)
        let all = try actions(
            Self.normalRun.prefix(eventCount) + [stop, Self.normalRun[eventCount]]
        )
        #expect(!all.contains(.confine(42)) && all.last == .cleanUp(isCreated: eventCount >= 4))
    }

    @Test func `repairs podman once`() throws {
        let broken: [ContainerMachine.Event] = [
            .begun, .responded(.failed("invalid internal status")),
        ]
        #expect(try actions(broken).last == .repair)
        // A repair starts over with `begun`, and the same error then ends the run.
        #expect(try actions(broken + broken).last == .cleanUp(isCreated: false))
    }

    @Test func `pulls images by its job's pull policy`() throws {
        // The event at index 3 says that the image is present, and that at index 1 that it is not.
        #expect(try actions([.begun, Self.normalRun[3]], pull: .always).last == .call(.pull))
        #expect(
            try actions(Self.normalRun.prefix(2), pull: .never).last == .cleanUp(isCreated: false)
        )
    }
}

@Suite struct `A host with containers` {
    private func allows(_ task: ContainerTask, _ rule: String, tenant: String = "a") throws -> Bool
    {
        let narrowed = try HostRuleReader.read(rule, path: "host.rule").narrowed(to: tenant)
        return (try? narrowed.permit(container: task, own: "li")) != nil
    }

    @Test(arguments: [
        // A name without a tag allows every tag, and one with a tag allows only that reference.
        // A pattern that ends in a slash allows all below it. The default registry is `docker.io`.
        ("alpine", "docker.io/library/alpine:3", true), ("alpine:3", "alpine:4", false),
        ("r.example/shop/", "r.example/shop/a/b", true), ("docker.io/", "li/a", true),
        ("r.example/shop/", "r.example/shopping/a", false), ("alpine", "alpine/a", false),
        ("alpine:3", "alpine:3@" + digest, false),
    ])
    func `allows the images of its rule`(pattern: String, image: String, isAllowed: Bool) throws {
        #expect(try allows(task(image), "image " + pattern) == isAllowed)
    }

    @Test(arguments: [
        // The rule allows `/in` read-only and `/out` writable, but no path below them.
        ("/in:/a:ro", true), ("/in:/a", false), ("/out/:/a", true), ("/out/link:/a", false),
    ])
    func `allows exactly the mounts of its rule`(mount: String, isAllowed: Bool) throws {
        var task = try task("alpine")
        task.mounts = [try #require(Mount(mount))]
        #expect(try allows(task, "image alpine\nmount /in:ro /out") == isAllowed)
    }

    @Test func `isolates a tenant's images and network from other tenants`() throws {
        var task = try task("alpine")
        #expect(try allows(task, "tenant a image alpine"))
        #expect(try !allows(task, "tenant b image alpine"))
        task.network = .host
        #expect(try !allows(task, "image alpine\nhost-network no"))
    }

    @Test(arguments: ["dir:/tmp", "--privileged", "A", "a b", "a/../b", "a@sha256:0", ""])
    func `rejects an invalid image name`(text: String) { #expect(ImageName(text) == nil) }

    @Test func `exposes no value in podman's arguments, and lets none control podman`() throws {
        let user = try #require(try HostUser.named("nobody"))
        var task = try task()
        task.environment = ["LD_PRELOAD": "sesame", "KEY": "open\nsesame"]
        let call = try ContainerPlan(task, of: RunID("r"), as: user).command(
            for: .create(imageID: "i")
        )
        #expect(!call.arguments.joined().contains("sesame"))
        // Variables are passed in a file. Only a multi-line one goes into podman's environment,
        // and it is refused if it would affect podman.
        #expect(call.environment["LD_PRELOAD"] == nil && call.environment["KEY"] != nil)
        task.environment = ["CONTAINERS_CONF": "a\nb"]
        #expect(throws: SpawnError.self) { try ContainerPlan(task, of: RunID("r"), as: user) }
    }

    @Test func `offers a user a range of unused ids`() throws {
        let user = try #require(try HostUser.named("nobody"))
        // The two tables are those of user and group ids, with rows of USER:FIRST:COUNT.
        #expect(SubordinateIDs.missing(for: user, in: ["nobody:1:9", "nobody:1:9"]) == nil)
        let range = SubordinateIDs.missing(for: user, in: ["nobody:1:9", "li:90000000:9"])
        #expect(try #require(range).lowerBound >= 90_000_009)
    }
}
