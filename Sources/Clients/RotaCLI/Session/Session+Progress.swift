// The terminal progress line for long-running commands.

internal import Platform

extension Session {
    /// Writes over the last line of a terminal; an empty text clears it.
    func showProgress(_ text: String) {
        guard world.terminal.isTerminal(.errors), settings.verbosity != .quiet else { return }
        let line = text.prefix(max(20, world.terminal.width ?? 80) - 1)
        world.printError("\r\u{1B}[K\(line)")
    }
}
