internal import CLinux
internal import Glibc

/// The standard streams of this process, and the terminal behind them.
package enum Terminal {
    package enum Stream: Int32, Sendable {
        case input = 0
        case output = 1
        case errors = 2
    }

    /// The bytes after which a terminal truncates a typed line, newline included; termios(3).
    package static let lineBytes = 4_096

    package static func isTerminal(_ stream: Stream) -> Bool {
        isatty(stream.rawValue) == 1
    }

    /// The width of standard output in columns, or `nil` if it is not a terminal.
    package static var width: Int? {
        var size = winsize()
        let code = unsafe ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size)
        return code == 0 && size.ws_col > 0 ? Int(size.ws_col) : nil
    }

    /// Writes all of `bytes`; a reader that went away ends the process quietly, as in `… | head`.
    package static func write(_ bytes: [UInt8], to stream: Stream) {
        if !Descriptor.write(bytes, to: stream.rawValue), errno == EPIPE { exit(128 + SIGPIPE) }
    }

    /// Writes out what `print` has buffered, so that other output does not overtake it.
    package static func flush() { fflush(nil) }

    /// Writes all of `bytes` to standard output, for data that is worthless if a part is missing.
    package static func deliver(_ bytes: [UInt8]) throws(SystemError) {
        let isWritten = Descriptor.write(bytes, to: STDOUT_FILENO)
        guard isWritten else { throw .last(while: "write standard output") }
    }

    /// At most `limit` bytes of standard input, as soon as there are any; empty at its end.
    package static func read(limit: Int) throws(SystemError) -> [UInt8] {
        var buffer = [UInt8](repeating: 0, count: limit)
        let count = uninterrupted { unsafe Glibc.read(STDIN_FILENO, &buffer, buffer.count) }
        return Array(buffer.prefix(try checked(count, to: "read standard input")))
    }

    /// Reads a line from the terminal without echo, plus anything pasted after it.
    ///
    /// The rest is read so that it does not reach the shell.
    package static func readHidden() throws(SystemError) -> [UInt8] {
        var original = termios()
        try checked(unsafe tcgetattr(STDIN_FILENO, &original), to: "turn off the terminal's echo")
        var hidden = original
        hidden.c_lflag &= ~tcflag_t(ECHO)
        // After a suspension the shell would hand the terminal back with its echo on.
        let suspension = signal(SIGTSTP, SIG_IGN)
        // Ctrl-C exits without running the `defer` below, so its handler restores the echo.
        let former = signal(SIGINT) { _ in
            var mode = termios()
            _ = unsafe tcgetattr(STDIN_FILENO, &mode)
            mode.c_lflag |= tcflag_t(ECHO | ICANON)
            _ = unsafe tcsetattr(STDIN_FILENO, TCSAFLUSH, &mode)
            _ = unsafe Glibc.write(STDERR_FILENO, "\n", 1)
            _exit(128 + SIGINT)
        }
        defer {
            _ = unsafe tcsetattr(STDIN_FILENO, TCSAFLUSH, &original)
            _ = signal(SIGINT, former)
            _ = signal(SIGTSTP, suspension)
        }
        _ = unsafe tcsetattr(STDIN_FILENO, TCSANOW, &hidden)
        var bytes = try read(limit: lineBytes)
        // Leave canonical mode, or a last line without a newline could not be read.
        hidden.c_lflag &= ~tcflag_t(ICANON)
        _ = unsafe tcsetattr(STDIN_FILENO, TCSANOW, &hidden)
        var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
        while unsafe poll(&input, 1, 100) > 0 {
            let more = try read(limit: lineBytes)
            if more.isEmpty { break }
            bytes += more
        }
        return bytes
    }

    /// Makes an interrupt from the keyboard end the process with 130, as shells report it.
    package static func exitOnInterrupt() {
        _ = signal(SIGINT) { _ in _exit(128 + SIGINT) }
    }

    /// Flushes what `print` has buffered, and exits without running libraries' exit handlers.
    ///
    /// Those handlers free memory that other threads may still use. OpenSSL's crashes the process
    /// if a thread that has used TLS ends at the same moment.
    package static func exit(_ code: Int32) -> Never {
        LogQueue.standardError.flush()
        fflush(nil)
        _exit(code)
    }

    /// Runs `line` with `/bin/sh` on this terminal, and waits for it to exit.
    ///
    /// `arguments` become `$1` and so on. Returns the exit code, or 128 plus the signal number.
    package static func run(_ line: String, arguments: [String]) throws(SystemError) -> Int32 {
        let argv = unsafe (["sh", "-c", line, "sh"] + arguments).map { unsafe strdup($0) } + [nil]
        defer { unsafe argv.forEach { unsafe free($0) } }
        var child: pid_t = 0
        let code = unsafe posix_spawn(&child, "/bin/sh", nil, nil, argv, environ)
        guard code == 0 else { throw SystemError(code: code, while: "start \(line)") }
        var status: Int32 = 0
        try checked(uninterrupted { unsafe waitpid(child, &status, 0) }, to: "wait for \(line)")
        return clinux_has_exited(status) != 0
            ? clinux_exit_code(status) : 128 + clinux_signal(status)
    }

    /// Runs `line` with `/bin/sh`, and returns the first MiB of its standard output.
    package static func output(of line: String) throws(SystemError) -> [UInt8] {
        guard let pipe = unsafe popen(line, "re") else { throw .last(while: "start \(line)") }
        defer { unsafe pclose(pipe) }
        var bytes = [UInt8](repeating: 0, count: 1 << 20)
        let count = unsafe fread(&bytes, 1, bytes.count, pipe)
        return Array(bytes[..<Int(count)])
    }
}
