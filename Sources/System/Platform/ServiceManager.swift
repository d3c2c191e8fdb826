// What this process and systemd tell each other.

internal import CLinux
internal import Glibc

/// systemd, as the processes of its units see it; without it nothing here does anything.
///
/// - SeeAlso: sd_notify(3), sd_watchdog_enabled(3), sd_booted(3).
package enum ServiceManager {
    /// Whether systemd runs this machine.
    package static var isPresent: Bool { FileStore.exists("/run/systemd/system") }

    /// Whether this process is the main one of a unit, and not somebody's who works in one.
    ///
    /// - SeeAlso: systemd.exec(5), `$INVOCATION_ID`.
    package static var hasStartedUs: Bool {
        getppid() == 1 && ProcessVariables.value(of: "INVOCATION_ID") != nil
    }

    /// Says that this process is ready, and then gives signs of life until it is cancelled.
    ///
    /// `status` answers the line for `systemctl status`. No sign of life is given while it is
    /// waited for, so it should ask the parts whose hanging calls for a restart.
    package static func report(_ status: () async -> String) async {
        guard notify("READY=1") else { return }
        let watchdog = ProcessVariables.value(of: "WATCHDOG_USEC").flatMap { Int64($0) } ?? .max
        let pause = min(.seconds(5), max(.milliseconds(10), Duration.microseconds(watchdog / 3)))
        while !Task.isCancelled {
            notify("WATCHDOG=1\nSTATUS=\(await status())")
            await Task.pause(for: pause)
        }
    }

    /// Says that this process has begun to stop, and may need `time` for it.
    package static func reportStopping(within time: Duration) {
        notify("STOPPING=1\nEXTEND_TIMEOUT_USEC=\(time.components.seconds)000000")
    }

    /// - Returns: Whether anybody wants to be told.
    @discardableResult
    private static func notify(_ text: String) -> Bool {
        guard let path = ProcessVariables.value(of: "NOTIFY_SOCKET") else { return false }
        _ = unsafe clinux_local_datagram(path, text)
        return true
    }
}
