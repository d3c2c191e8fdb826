// The options of every command.

internal import CommandTable

/// The options that every command accepts, before or after the command's name.
enum GlobalOption {
    static let output = Option.text(
        "output",
        short: "o",
        "FORMAT",
        "The output format",
        from: .choices(OutputFormat.allCases.map(\.rawValue) + RotaTable.graphFormats)
    )
    static let json = Option.flag("json", "The same as --output json")
    static let context = Noun.context.nameOption("The context (saved cluster) to use")
    static let url = Option.text("url", "URL", "Master URLs to try in order, separated by commas")
    static let tenant = Noun.tenant.nameOption("The tenant to act in")
    static let tokenFile = Option.file(
        "token-file",
        "Read the token from this file; - for standard input"
    )
    static let authorityFile = Option.file(
        "authority-file",
        "Verify masters with this CA certificate"
    )
    static let zone = Option.text("zone", "ZONE", "Show times in this time zone")
    static let utc = Option.flag("utc", "Show times in UTC")
    static let iso = Option.flag("iso", "Show full timestamps instead of \"in 5m\"")
    static let color = Option.text(
        "color",
        "WHEN",
        "Use colours",
        from: .choices(["auto", "always", "never"])
    )
    static let quiet = Option.flag("quiet", short: "q", "Do not print status messages")
    static let verbose = Option.flag(
        "verbose",
        short: "v",
        "Show each request and its response status"
    )

    /// All global options, in help order.
    static let all = [
        output, json, context, url, tenant, tokenFile, authorityFile, zone, utc, iso, color, quiet,
        verbose,
    ]
}

extension Option {
    static func duration(_ name: String, _ summary: String) -> Self {
        .duration(name, "DURATION", summary)
    }

    static func file(_ name: String, _ summary: String) -> Self {
        .text(name, "FILE", summary, from: .files)
    }

    /// Returns the option `--reason`, whose text is stored with a change.
    static func reason(_ summary: String) -> Self { .text("reason", "TEXT", summary) }

    /// Returns the repeatable option `--state` of the commands that filter runs.
    static func runStates(_ states: [String]) -> Self {
        .repeated("state", "STATE", "Only runs in this state", from: .choices(states))
    }

    static func state(_ summary: String, among states: [String]) -> Self {
        .text("state", "STATE", summary, from: .choices(states))
    }
}
