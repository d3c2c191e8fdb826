// Terminal colours, and the rules for enabling them.

package import Platform

/// Applies semantic ANSI styles to text, if colours are enabled.
package struct Styler: Equatable, Sendable {
    package enum Style: String, Sendable {
        case good = "32"
        case bad = "31"
        case warning = "33"
        case active = "36"
        case dim = "2"
        case bold = "1"
    }

    let isOn: Bool

    /// Creates a styler for `stream`, deciding whether it gets colours.
    ///
    /// `option`, the value of `--color`, takes precedence; then `NO_COLOR`, `CLICOLOR_FORCE` and
    /// `FORCE_COLOR`; then whether the stream is a terminal that is not dumb.
    ///
    /// - SeeAlso: <https://no-color.org>, <https://bixense.com/clicolors>
    package init(option: String?, system: CommandEnvironment, stream: Terminal.Stream) {
        let forced = system.variable("CLICOLOR_FORCE") ?? system.variable("FORCE_COLOR") ?? "0"
        let isCapable = system.terminal.isTerminal(stream) && system.environment["TERM"] != "dumb"
        let isWanted = system.variable("NO_COLOR") == nil && (forced != "0" || isCapable)
        isOn = option == "always" || (option != "never" && isWanted)
    }

    package func apply(_ style: Style?, _ text: String) -> String {
        guard isOn, let style, !text.isEmpty else { return text }
        return "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m"
    }
}

extension String {
    /// The text without the ANSI sequences that set colours and other styles.
    var withoutColours: String {
        utf8.contains(0x1B) ? replacing(/\u{1B}\[[\d;]*m/, with: "") : self
    }
}
