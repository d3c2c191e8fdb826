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
    static let context = Option.text(
        "context",
        "NAME",
        "The context (saved cluster) to use",
        from: Noun.context.source
    )
    static let url = Option.text("url", "URL", "Master URLs to try in order, separated by commas")
    static let tenant = Option.text(
        "tenant",
        "NAME",
        "The tenant to act in",
        from: Noun.tenant.source
    )
    static let tokenFile = Option.text(
        "token-file",
        "FILE",
        "Read the token from this file; - for standard input",
        from: .files
    )
    static let authorityFile = Option.text(
        "authority-file",
        "FILE",
        "Verify masters with this CA certificate",
        from: .files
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

    /// Returns the option `--state`, which takes one of `states`.
    static func state(_ summary: String, among states: [String]) -> Self {
        .text("state", "STATE", summary, from: .choices(states))
    }
}
