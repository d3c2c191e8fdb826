// swift-tools-version: 6.2
import PackageDescription

// One list of settings for every Swift target: the language is the same everywhere in this package.
let settings: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableUpcomingFeature("InferIsolatedConformances"),
    .enableUpcomingFeature("ImmutableWeakCaptures"),
    .strictMemorySafety(),
    .treatAllWarnings(as: .error),
]

// These are optimised in debug builds too, unless the build is for a debugger. That makes a module
// six times as slow to compile, so it pays only for small ones in which tests spend minutes.
// It also turns `assert` off, so these modules use `precondition`.
let optimised: Set = [
    "ClusterSimulator", "CronJudge", "Documents", "Gossip", "GossipSimulator", "Scheduler",
]
let optimisation: [SwiftSetting] =
    Context.environment["ROTA_DEBUG_INFO", default: ""].isEmpty ? [.unsafeFlags(["-O"])] : []

/// A folder of modules; ARCHITECTURE.md says what belongs in each.
enum Group: String {
    case top = "Sources"
    case stores = "Sources/Stores"
    case model = "Sources/Model"
    case cluster = "Sources/Cluster"
    case control = "Sources/Control"
    case features = "Sources/Features"
    case clients = "Sources/Clients"
    case system = "Sources/System"
    case c = "Sources/System/C"
    case programs = "Sources/Programs"
    case benchmarks = "Benchmarks"
    case tests = "Tests"

    func path(of name: String) -> String { "\(rawValue)/\(name)" }
}

func module(
    _ name: String,
    in group: Group = .top,
    on dependencies: [Target.Dependency] = []
) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        path: group.path(of: name),
        swiftSettings: settings + (optimised.contains(name) ? optimisation : [])
    )
}

func program(_ name: String, on dependencies: [Target.Dependency]) -> Target {
    .executableTarget(
        name: name,
        dependencies: dependencies,
        path: Group.programs.path(of: name),
        swiftSettings: settings
    )
}

func tool(_ name: String, of module: String, in folder: String = "Benchmarks") -> Target {
    .executableTarget(
        name: name,
        dependencies: [.byName(name: module)],
        path: "\(folder)/\(name)",
        swiftSettings: settings
    )
}

func library(_ name: String, pkgConfig: String, apt package: String) -> Target {
    .systemLibrary(
        name: name,
        path: Group.c.path(of: name),
        pkgConfig: pkgConfig,
        providers: [.apt([package])]
    )
}

func tests(of name: String, on more: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    .testTarget(
        name: name + "Tests",
        dependencies: [.target(name: name), "TestSupport"] + more,
        exclude: exclude,
        swiftSettings: settings
    )
}

let package = Package(
    name: "rota",
    products: [.library(name: "RotaWorker", targets: ["RotaWorker"])],
    targets: [
        // The layers are those of ARCHITECTURE.md.

        // Layer 0: C. A library is seen by exactly one Swift target.
        .target(name: "CLinux", path: Group.c.path(of: "CLinux")),
        .target(name: "CConsole", path: Group.c.path(of: "CConsole")),
        library("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
        library("CPostgres", pkgConfig: "libpq", apt: "libpq-dev"),
        library("CMicroHTTPD", pkgConfig: "libmicrohttpd", apt: "libmicrohttpd-dev"),
        library("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
        library("CCurl", pkgConfig: "libcurl", apt: "libcurl4-openssl-dev"),
        library("CSodium", pkgConfig: "libsodium", apt: "libsodium-dev"),
        library("CGnuTLS", pkgConfig: "gnutls", apt: "libgnutls28-dev"),
        library("CYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),
        library("CODBC", pkgConfig: "odbc", apt: "unixodbc-dev"),
        library("CXLSXWriter", pkgConfig: "xlsxwriter", apt: "libxlsxwriter-dev"),

        // Layer 1: words.
        module("Vocabulary", in: .model),

        // Layer 2: the only places that touch the system or a C library.
        module("Platform", in: .system, on: ["CLinux", "Vocabulary"]),
        module("SQLite", in: .system, on: ["CSQLite"]),
        module("Postgres", in: .system, on: ["CPostgres", "Vocabulary"]),
        module("ODBC", in: .system, on: ["CODBC"]),
        module("Spreadsheet", in: .system, on: ["CXLSXWriter"]),
        module("HTTPService", in: .system, on: ["CMicroHTTPD", "CZlib", "Vocabulary"]),
        module("HTTPClient", in: .system, on: ["CCurl"]),
        module("Sealing", in: .system, on: ["CSodium", "Vocabulary"]),
        module("Certificates", in: .system, on: ["CGnuTLS", "Vocabulary"]),
        module("Documents", in: .model, on: ["CYAML", "Vocabulary"]),
        module("CommandTable", in: .clients, on: ["Vocabulary"]),

        // Layer 3: none imports another.
        module("ClusterAccess", in: .cluster, on: ["Documents", "Sealing", "Vocabulary"]),
        module("CronEval", on: ["Vocabulary"]),
        module("Workers", in: .features, on: ["Vocabulary"]),
        module("RotaWorker", in: .clients, on: ["HTTPClient"]),
        module("Gossip", on: ["Vocabulary"]),
        module("LockLease", on: ["Platform", "Sealing", "Vocabulary"]),
        module(
            "LogSink",
            on: ["Vocabulary", "Platform", "SQLite", "Postgres", "Documents", "HTTPClient"]
        ),

        // Layer 4: the store's back ends, decisions about time, and tables of fields.
        module("Fields", in: .model, on: ["CronEval", "Vocabulary"]),
        module("SQLiteStore", in: .stores, on: ["LockLease", "Platform", "SQLite", "Vocabulary"]),
        module(
            "PostgresStore",
            in: .stores,
            on: ["HTTPClient", "LockLease", "Platform", "Postgres", "Vocabulary"]
        ),
        module(
            "EtcdStore",
            in: .stores,
            on: ["HTTPClient", "LockLease", "Platform", "Sealing", "Vocabulary"]
        ),
        module("Scheduler", in: .cluster, on: ["Vocabulary", "CronEval", "LockLease"]),

        // Layer 5: opening a store, and the rules of messages.
        module(
            "StoreOpening",
            in: .stores,
            on: [
                "EtcdStore", "LockLease", "Platform", "Postgres", "PostgresStore", "SQLiteStore",
                "Vocabulary",
            ]
        ),
        module(
            "Messages",
            in: .features,
            on: ["CronEval", "Documents", "Fields", "Sealing", "Vocabulary"]
        ),

        // Layer 6: what the objects of the list say.
        module(
            "Manifests",
            in: .model,
            on: [
                "CronEval", "Documents", "Fields", "Messages", "Sealing", "Vocabulary",
            ]
        ),

        // Layer 7: the API's types, the list's copy, the runner, and other schedulers' jobs.
        module(
            "API",
            in: .model,
            on: [
                "CronEval", "Documents", "Fields", "Gossip", "Manifests", "Messages", "Vocabulary",
                "Workers",
            ]
        ),
        module("Crontab", in: .features, on: ["CronEval", "Fields", "Manifests", "Vocabulary"]),
        module(
            "Imports",
            in: .features,
            on: ["CronEval", "Documents", "Fields", "Manifests", "Vocabulary"]
        ),
        module(
            "JobList",
            in: .cluster,
            on: ["Vocabulary", "Platform", "SQLite", "Sealing", "Gossip", "LockLease", "Manifests"]
        ),
        module(
            "Runner",
            in: .cluster,
            on: [
                "Certificates", "Documents", "Fields", "HTTPClient", "LockLease", "LogSink",
                "Manifests", "Messages", "ODBC",
                "Platform", "Sealing", "Spreadsheet", "Vocabulary", "Workers",
            ]
        ),

        // Layer 8: the cluster that a member belongs to, and what people can have done.
        module(
            "Membership",
            in: .cluster,
            on: [
                "CommandTable", "Documents", "Gossip", "JobList", "LockLease", "Manifests",
                "Platform", "Sealing", "Vocabulary",
            ]
        ),

        module(
            "Operations",
            in: .control,
            on: [
                "API", "CronEval", "Documents", "Fields", "Gossip", "JobList", "LockLease",
                "Manifests", "Messages", "Platform", "Sealing", "Vocabulary",
            ]
        ),

        // Layer 9: what a master works out, and what every member answers over HTTP.
        module(
            "Verdicts",
            in: .control,
            on: [
                "API", "CronEval", "Gossip", "JobList", "LockLease", "Manifests", "Membership",
                "Messages", "Operations", "Vocabulary",
            ]
        ),
        module(
            "JobIndex",
            in: .control,
            on: [
                "API", "CronEval", "Fields", "Gossip", "JobList", "LockLease", "Manifests",
                "Operations", "Platform", "Vocabulary",
            ]
        ),
        module(
            "MemberAPI",
            in: .cluster,
            on: [
                "API", "Certificates", "CronEval", "Documents", "Fields", "Gossip", "HTTPClient",
                "HTTPService", "JobList", "LockLease", "LogSink", "Manifests", "Membership",
                "Messages", "Operations", "Platform", "Sealing", "Vocabulary", "Workers",
            ]
        ),

        // Layer 10: how people sign in, how a host is set up, and other schedulers' protocols.
        module(
            "Notifier",
            in: .features,
            on: [
                "CronEval", "Documents", "Gossip", "JobList", "LockLease", "Manifests",
                "Membership",
                "Messages", "Operations", "Platform", "Scheduler", "Sealing", "Verdicts",
                "Vocabulary",
            ]
        ),
        module(
            "Compat",
            in: .features,
            on: [
                "API", "CronEval", "Documents", "Fields", "Gossip", "HTTPClient", "HTTPService",
                "Imports",
                "LockLease", "Manifests", "MemberAPI", "Membership", "Operations", "Platform",
                "Sealing", "Vocabulary",
            ]
        ),
        module(
            "SignIn",
            in: .control,
            on: [
                "API", "CommandTable", "Documents", "Fields", "HTTPClient", "HTTPService",
                "LockLease", "Manifests", "MemberAPI", "Membership", "Operations", "Platform",
                "Sealing", "Vocabulary",
            ]
        ),
        module(
            "HostSetup",
            in: .cluster,
            on: [
                "API", "Certificates", "ClusterAccess", "CommandTable", "Documents", "Fields",
                "HTTPClient", "LockLease", "MemberAPI", "Membership", "Operations", "Platform",
                "Sealing",
                "StoreOpening", "Vocabulary",
            ]
        ),

        // Layer 11: shells.
        module(
            "PeerNode",
            on: [
                "API", "CommandTable", "Compat", "Notifier", "CronEval", "Documents", "Fields",
                "Gossip", "HTTPClient", "HTTPService", "HostSetup", "JobList", "LockLease",
                "LogSink", "Manifests", "MemberAPI", "Membership", "Messages", "Operations",
                "Platform", "Runner", "Scheduler", "Sealing", "StoreOpening", "Vocabulary",
                "Workers",
            ]
        ),
        module(
            "Master",
            in: .control,
            on: [
                "API", "CConsole", "Certificates", "ClusterAccess", "CommandTable", "Compat",
                "Notifier", "CronEval", "Crontab", "Documents", "Fields", "Gossip", "HTTPClient",
                "HTTPService", "HostSetup", "JobIndex", "JobList", "LockLease", "LogSink",
                "Manifests", "MemberAPI", "Membership", "Messages", "Operations", "Platform",
                "Runner", "Sealing", "SignIn", "StoreOpening", "Verdicts", "Vocabulary",
            ]
        ),
        module(
            "RotaCLI",
            in: .clients,
            on: [
                "API", "ClusterAccess", "CommandTable", "CronEval", "Crontab", "Documents",
                "Fields", "Gossip", "HTTPClient", "HTTPService", "Imports", "Manifests", "Messages",
                "Platform", "Vocabulary",
            ]
        ),

        // Layer 12: a main file each.
        program("rota-node", on: ["PeerNode", "Platform"]),
        program("rota-master", on: ["Master", "Platform"]),
        program("rota", on: ["RotaCLI"]),
        .target(
            name: "Programs",
            dependencies: ["PeerNode", "Master", "RotaCLI"],
            path: "packaging/Programs"
        ),

        // Other people's cron evaluators as judges of ours, and the race against them.
        module("CronJudge", in: .benchmarks, on: ["Vocabulary", "Platform", "CronEval"]),
        tool("cron-judge", of: "CronJudge"),

        // What the race programs below have in common.
        module("RaceWords", in: .benchmarks, on: ["Platform"]),

        // Processes that race for claims, under faults or beside the bare store.
        module(
            "StoreRace",
            in: .benchmarks,
            on: ["LockLease", "Platform", "RaceWords", "StoreOpening", "Vocabulary"]
        ),
        tool("store-race", of: "StoreRace"),

        // Clusters of small processes that race against other people's gossip.
        module(
            "GossipRace",
            in: .benchmarks,
            on: [
                "Gossip", "JobList", "LockLease", "Membership", "PeerNode", "Platform", "RaceWords",
                "Sealing", "StoreOpening", "Vocabulary",
            ]
        ),
        tool("gossip-race", of: "GossipRace"),

        // Whole lists between processes, beside bare loops.
        module(
            "ListRace",
            in: .benchmarks,
            on: [
                "Gossip", "HTTPService", "JobList", "LockLease", "Manifests", "MemberAPI",
                "Membership", "Platform", "RaceWords", "Sealing", "StoreOpening", "Vocabulary",
            ]
        ),
        tool("list-race", of: "ListRace"),

        // The scheduler's index with millions of jobs.
        module(
            "SchedulerRace",
            in: .benchmarks,
            on: [
                "CronEval", "Gossip", "JobList", "LockLease", "Manifests", "PeerNode", "Platform",
                "Scheduler", "StoreOpening", "Vocabulary",
            ]
        ),
        tool("scheduler-race", of: "SchedulerRace"),

        // Whole clusters that run jobs, beside other schedulers and a bare loop of spawns.
        module(
            "RunRace",
            in: .benchmarks,
            on: [
                "Vocabulary", "Platform", "HTTPClient", "Sealing", "CronEval", "LockLease",
                "Scheduler", "Manifests", "MemberAPI", "Operations", "StoreOpening",
            ]
        ),
        tool("run-race", of: "RunRace"),

        // What tests of several modules need.
        module("TestSupport", in: .tests, on: ["Platform", "Vocabulary"]),
        module("ReferencePages", in: .tests, on: ["CommandTable", "Vocabulary"]),
        module("StoreFixtures", in: .tests, on: ["LockLease", "Vocabulary"]),
        module("LogFixtures", in: .tests, on: ["LogSink", "Platform", "Vocabulary"]),
        module(
            "ListFixtures",
            in: .tests,
            on: ["Gossip", "JobList", "LockLease", "Platform", "Vocabulary"]
        ),
        module(
            "RunnerFixtures",
            in: .tests,
            on: [
                "HTTPClient", "LockLease", "LogFixtures", "LogSink", "Platform", "Runner",
                "TestSupport", "Vocabulary",
            ]
        ),

        // Proofs and simulators, each with a program of its own.
        module("CronProof", in: .tests, on: ["CronEval", "Platform", "Vocabulary"]),
        tool("prove-cron", of: "CronProof", in: "Tests"),
        module("GossipSimulator", in: .tests, on: ["Gossip", "Vocabulary"]),
        tool("simulate-gossip", of: "GossipSimulator", in: "Tests"),
        module(
            "ClusterSimulator",
            in: .tests,
            on: [
                "API", "CronEval", "Documents", "Gossip", "GossipSimulator", "JobList", "LockLease",
                "Manifests", "Membership", "Messages", "Notifier", "Operations", "PeerNode",
                "Platform", "Runner", "Scheduler", "StoreFixtures", "Verdicts", "Vocabulary",
            ]
        ),
        tool("simulate-cluster", of: "ClusterSimulator", in: "Tests"),

        .testTarget(
            name: "ClusterTests",
            dependencies: [
                "TestSupport", "Documents", "HTTPClient", "HTTPService", "Manifests", "RotaWorker",
                "SQLite", "Vocabulary", "rota", "rota-node", "rota-master",
            ],
            swiftSettings: settings
        ),
        .testTarget(name: "TidyTests", dependencies: [], swiftSettings: settings),
        // The fuzz targets over their seeds; Fuzzing/run builds them for libFuzzer by itself.
        .testTarget(
            name: "FuzzTests",
            dependencies: [
                "CronEval", "Crontab", "Documents", "Fields", "Gossip", "Imports", "Manifests",
                "Membership", "Messages", "Sealing", "Vocabulary", "Workers",
            ],
            path: "Fuzzing",
            exclude: ["Drivers/LibFuzzer.swift", "Seeds", "run"],
            swiftSettings: settings
        ),
        tests(of: "Vocabulary", exclude: ["Golden"]),
        tests(of: "Fields", on: ["Vocabulary"]),
        tests(
            of: "API",
            on: ["CronEval", "Fields", "Gossip", "Manifests", "Messages", "Vocabulary", "Workers"]
        ),
        tests(of: "Workers", on: ["Vocabulary"]),
        tool("protocol-worker", of: "RotaWorker", in: "clients/conformance"),
        tests(
            of: "RotaWorker",
            on: ["Documents", "Fields", "HTTPService", "Manifests", "Vocabulary"]
        ),
        tests(
            of: "Imports",
            on: ["CronEval", "Documents", "Manifests", "Platform", "Vocabulary"],
            exclude: ["Golden"]
        ),
        tests(of: "Platform", on: ["Vocabulary"]),
        tests(of: "SQLite"),
        tests(of: "Postgres", on: ["Platform"]),
        tests(of: "ODBC"),
        tests(of: "Messages", on: ["Documents", "Fields", "LockLease", "Sealing", "Vocabulary"]),
        tests(of: "HTTPService", on: ["HTTPClient", "Vocabulary"]),
        tests(of: "HTTPClient", on: ["HTTPService"]),
        tests(of: "Sealing", on: ["Vocabulary"]),
        tests(of: "Documents", on: ["Vocabulary"], exclude: ["Golden"]),
        tests(of: "CommandTable", on: ["ReferencePages", "Vocabulary"], exclude: ["Golden"]),
        tests(of: "CronEval", on: ["CronProof", "Vocabulary", "Platform"], exclude: ["Golden"]),
        tests(
            of: "SignIn",
            on: ["CommandTable", "Documents", "HostSetup", "Operations", "Sealing", "Vocabulary"]
        ),
        tests(of: "ClusterAccess", on: ["Sealing", "Vocabulary"]),
        tests(
            of: "HostSetup",
            on: ["CommandTable", "LockLease", "Platform", "ReferencePages", "Vocabulary"]
        ),
        tests(of: "CronJudge", on: ["CronEval", "Platform"], exclude: ["Golden"]),
        tests(
            of: "ClusterSimulator",
            on: ["LockLease", "Manifests", "StoreFixtures", "Vocabulary"]
        ),
        tests(of: "Gossip", on: ["GossipSimulator", "Vocabulary"]),
        tests(
            of: "LockLease",
            on: [
                "CronEval", "EtcdStore", "Manifests", "Platform", "Postgres", "PostgresStore",
                "SQLite", "SQLiteStore", "StoreFixtures", "StoreOpening", "Vocabulary",
            ],
            exclude: ["Golden"]
        ),
        tests(
            of: "LogSink",
            on: ["Vocabulary", "Platform", "SQLite", "Postgres", "Documents", "LogFixtures"]
        ),
        tests(
            of: "Scheduler",
            on: [
                "CronEval", "GossipSimulator", "LockLease", "Platform", "StoreFixtures",
                "Vocabulary",
            ]
        ),
        tests(
            of: "Manifests",
            on: ["CronEval", "Documents", "Fields", "Platform", "Vocabulary"],
            exclude: ["Golden"]
        ),
        tests(
            of: "Crontab",
            on: ["Vocabulary", "Platform", "Documents", "CronEval"],
            exclude: ["Golden"]
        ),
        tests(
            of: "JobList",
            on: [
                "Vocabulary", "Platform", "SQLite", "Gossip", "LockLease", "Manifests",
                "ListFixtures", "Sealing",
            ]
        ),
        tests(
            of: "Runner",
            on: [
                "Documents", "HTTPClient", "HTTPService", "LockLease", "LogFixtures", "LogSink",
                "Messages", "Platform", "RunnerFixtures", "Vocabulary", "Workers",
            ],
            exclude: ["Recorded"]
        ),
        tests(
            of: "Membership",
            on: [
                "CommandTable", "Gossip", "JobList", "ListFixtures", "LockLease", "Manifests",
                "Platform", "SQLite", "Sealing", "StoreFixtures", "Vocabulary",
            ]
        ),
        tests(
            of: "Operations",
            on: [
                "API", "CronEval", "Documents", "Fields", "Gossip", "JobList", "ListFixtures",
                "LockLease", "Manifests", "Messages", "Platform", "Sealing", "StoreFixtures",
                "Vocabulary",
            ]
        ),
        tests(
            of: "MemberAPI",
            on: [
                "API", "Certificates", "CommandTable", "Documents", "Fields", "Gossip",
                "HTTPClient", "HTTPService", "JobList", "ListFixtures", "LockLease", "LogFixtures",
                "LogSink", "Manifests", "Membership", "Platform", "ReferencePages", "StoreFixtures",
                "Vocabulary",
            ],
            exclude: ["Golden"]
        ),
        tests(
            of: "PeerNode",
            on: [
                "API", "CronEval", "Documents", "Gossip", "HTTPService", "HostSetup", "JobList",
                "ListFixtures", "LockLease", "LogFixtures", "LogSink", "Manifests", "MemberAPI",
                "Membership", "Messages", "Notifier", "Operations", "Platform", "ReferencePages",
                "Runner", "RunnerFixtures", "Scheduler", "StoreFixtures", "StoreOpening",
                "Verdicts", "Vocabulary",
            ]
        ),
        tests(
            of: "Master",
            on: [
                "API", "CommandTable", "Compat", "CronEval", "Crontab", "Documents", "Fields",
                "Gossip", "HTTPClient", "HTTPService", "HostSetup", "JobIndex", "JobList",
                "LockLease", "Manifests", "MemberAPI", "Membership", "Messages", "Operations",
                "PeerNode", "Platform", "ReferencePages", "RotaCLI", "Sealing", "SignIn",
                "StoreOpening", "Verdicts", "Vocabulary", "Workers",
            ],
            exclude: ["Golden"]
        ),
        tests(
            of: "RotaCLI",
            on: [
                "API", "ClusterAccess", "CommandTable", "CronEval", "Documents", "Fields",
                "Manifests", "Platform", "ReferencePages", "Vocabulary",
            ],
            exclude: ["Golden"]
        ),
    ]
)
