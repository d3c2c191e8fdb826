// The terminal progress line for long-running commands.

internal import Platform

extension Session {
    /// Writes over the last line of a terminal.
    func showProgress(_ text: String) {
        guard system.terminal.isTerminal(.errors), settings.verbosity != .quiet else { return }
        let line = text.prefix(max(20, system.terminal.width ?? 80) - 1)
        system.printError("\r\u{1B}[K\(line)")  // Return to the first column and erase the line.
    }

    /// Erases the line that ``showProgress(_:)`` has written.
    func clearProgress() { showProgress("") }
}
