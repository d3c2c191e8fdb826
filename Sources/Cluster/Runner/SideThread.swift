package import Platform

/// A thread for work whose duration a tenant controls, so that it never blocks an event loop.
///
/// The work must not touch the loop's state.
package final class SideThread: Sendable {
    private let own: EventLoop
    private let home: EventLoop

    package init(name: String, beside home: EventLoop) {
        own = EventLoop(name: name)
        self.home = home
    }

    deinit {
        own.stop()
    }

    /// Runs `work` after all earlier work, and passes the result to `completion` on the loop.
    ///
    /// `isSmall` work is cheaper than waking a thread, so it is done at once, out of order. The
    /// caller must then be on the loop.
    package func compute<Result: Sendable>(
        isSmall: Bool = false,
        _ work: @escaping @Sendable () -> Result,
        then completion: @escaping @Sendable (Result) -> Void
    ) {
        if isSmall { return completion(work()) }
        own.call { [home] in
            let result = work()
            home.call { completion(result) }
        }
    }
}
