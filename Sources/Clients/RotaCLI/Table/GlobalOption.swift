// The options of every command.

internal import CommandTable

/// The options that every command accepts, before or after the command's name.
enum GlobalOption {
    static let output = Option.text(
        "output",
        short: "o",
        "FORMAT",
        "How to print",
        from: .choices(OutputFormat.allCases.map(\.rawValue) + RotaTable.graphFormats)
    )
    static let json = Option.flag("json", "The same as --output json")
    static let context = Option.text(
        "context",
        "NAME",
        "Which cluster, by its context",
        from: Noun.context.source
    )
    static let url = Option.text("url", "URL", "Masters to ask, in order, divided by commas")
    static let tenant = Option.text("tenant", "NAME", "Whose jobs", from: Noun.tenant.source)
    static let tokenFile = Option.text(
        "token-file",
        "FILE",
        "Sign in with the token in it; - reads it",
        from: .files
    )
    static let authorityFile = Option.text(
        "authority-file",
        "FILE",
        "Trust masters by this authority",
        from: .files
    )
    static let zone = Option.text("zone", "ZONE", "Show times in this time zone")
    static let utc = Option.flag("utc", "Show times in UTC")
    static let iso = Option.flag("iso", "Show whole times instead of \"in 5m\"")
    static let color = Option.text(
        "color",
        "WHEN",
        "Use colours",
        from: .choices(["auto", "always", "never"])
    )
    static let quiet = Option.flag("quiet", short: "q", "Say nothing about what was done")
    static let verbose = Option.flag(
        "verbose",
        short: "v",
        "Show each request and its answer's status"
    )

    /// All global options, in help order.
    static let all = [
        output, json, context, url, tenant, tokenFile, authorityFile, zone, utc, iso, color, quiet,
        verbose,
    ]
}
