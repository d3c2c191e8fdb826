internal import CLinux
internal import Glibc

/// A service's interface to systemd, which does nothing when systemd is absent.
///
/// - SeeAlso: sd_notify(3), sd_watchdog_enabled(3), sd_booted(3).
package enum ServiceManager {
    /// Whether systemd runs this machine.
    package static var isPresent: Bool { FileStore.exists("/run/systemd/system") }

    /// Whether this process is a unit's main process, not just one started from inside a unit.
    ///
    /// - SeeAlso: systemd.exec(5), `$INVOCATION_ID`.
    package static var hasStartedUs: Bool {
        getppid() == 1 && ProcessVariables.value(of: "INVOCATION_ID") != nil
    }

    /// Reports readiness, and then sends watchdog pings until cancelled.
    ///
    /// `status` returns the line for `systemctl status`. No ping is sent while it runs, so it
    /// should query the components that need a restart if they hang.
    package static func report(_ status: () async -> String) async {
        guard notify("READY=1") else { return }
        let watchdog = ProcessVariables.value(of: "WATCHDOG_USEC").flatMap { Int64($0) } ?? .max
        let pause = min(.seconds(5), max(.milliseconds(10), Duration.microseconds(watchdog / 3)))
        while !Task.isCancelled {
            notify("WATCHDOG=1\nSTATUS=\(await status())")
            await Task.pause(for: pause)
        }
    }

    /// Reports that this process is stopping, and may need up to `time` to do so.
    package static func reportStopping(within time: Duration) {
        notify("STOPPING=1\nEXTEND_TIMEOUT_USEC=\(time.components.seconds)000000")
    }

    /// Sends `text` to systemd, ignoring failure.
    ///
    /// - Returns: Whether `NOTIFY_SOCKET` is set.
    @discardableResult
    private static func notify(_ text: String) -> Bool {
        guard let path = ProcessVariables.value(of: "NOTIFY_SOCKET") else { return false }
        _ = unsafe clinux_local_datagram(path, text)
        return true
    }
}
