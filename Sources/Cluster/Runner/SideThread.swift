// Where work goes whose length a tenant decides, so that no loop waits for it.

package import Platform

/// A thread beside a loop, for computing that touches nothing of the loop's.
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

    /// Computes `work` after what was given before, and hands the result to `take` on the loop.
    ///
    /// `isBrief`: It takes less than waking a thread, so the loop does it, and out of turn.
    package func compute<Result: Sendable>(
        isBrief: Bool = false,
        _ work: @escaping @Sendable () -> Result,
        then take: @escaping @Sendable (Result) -> Void
    ) {
        if isBrief { return home.call { take(work()) } }
        own.call { [home] in
            let result = work()
            home.call { take(result) }
        }
    }
}
