// One watch for each namespace, which all of a process's Pods share.

package import Platform
internal import Synchronization
package import Vocabulary

/// The watches of one process.
package final class PodWatches: Sendable {
    private let http: any HTTPSending
    private let watches = Mutex<[PodSite: PodWatch]>([:])

    package init(through http: any HTTPSending) { self.http = http }

    /// Returns the watch of `site`, which is replaced when the host rule changes `cluster`.
    package func watch(of site: PodSite, in cluster: KubernetesCluster, log: DaemonLog) -> PodWatch
    {
        watches.withLock { watches in
            if let known = watches[site], known.api.cluster == cluster { return known }
            let api = PodAPI(cluster, namespace: site.namespace, through: http)
            let watch = PodWatch(site, api, log)
            watches[site] = watch
            return watch
        }
    }
}

/// A copy of the Pods of one namespace, which is kept current for as long as somebody reads it.
///
/// If the watch fails, or the Role does not allow it, the Pods are listed at intervals instead.
/// The copy can be outdated by the time limits of one watch and one list together.
///
/// - SeeAlso: Kubernetes API concepts, "Efficient detection of changes".
package final class PodWatch: Sendable {
    private struct State {
        /// The Pods by name; empty while they cannot be listed.
        var pods: [String: Value] = [:]
        /// When the last list, change or bookmark arrived.
        var heardAt: MonotonicInstant?
        var failure: PodAPI.Failure?
        /// When the copy was last read; `nil` while no task keeps it current.
        var usedAt: MonotonicInstant?
        var observers: [String: (run: RunID, wake: @Sendable () -> Void)] = [:]
        /// The last warning that may explain a wait, by the Pod's uid.
        var warnings: [String: Value] = [:]
        var isReadingWarnings = false
    }

    /// How long the copy is kept current without a reader, and how long a failed watch rests.
    private static let restInterval = Duration.seconds(60)

    package let api: PodAPI
    private let site: PodSite
    private let log: DaemonLog
    private let state = Mutex(State())

    fileprivate init(_ site: PodSite, _ api: PodAPI, _ log: DaemonLog) {
        self.site = site
        self.api = api
        self.log = log
    }

    /// Returns all Pods, or none before the first list has arrived.
    package func pods() throws(PodAPI.Failure) -> [PodState] {
        use()
        let (pods, failure) = state.withLock { ($0.pods, $0.failure) }
        if let failure { throw failure }
        return pods.values.map(PodState.init)
    }

    /// Returns the copy of the Pod `name`; `nil` does not prove that the Pod is gone.
    func pod(named name: String) -> Value? {
        use()
        return state.withLock { $0.pods[name] }
    }

    /// When the copy of the Pod `name` was last known to be current.
    func lastContact(about name: String) -> MonotonicInstant? {
        state.withLock { $0.pods[name] == nil ? nil : $0.heardAt }
    }

    /// Calls `wake` whenever the Pod `name` changes.
    func observe(_ name: String, for run: RunID, wake: @escaping @Sendable () -> Void) {
        state.withLock { $0.observers[name] = (run, wake) }
    }

    func stopObserving(_ name: String, for run: RunID) {
        state.withLock { if $0.observers[name]?.run == run { $0.observers[name] = nil } }
    }

    /// Adds the last known warning to a Pod that waits without a reason, and starts a refresh.
    func addingWarning(to document: Value) -> Value {
        let pod = PodState(document)
        guard pod.waitsWithoutReason else { return document }
        let (warning, isReading) = state.withLock {
            ($0.warnings[pod.uid], exchange(&$0.isReadingWarnings, with: true))
        }
        if !isReading { Task { await readWarnings() } }
        return warning.map { document.with([PodState.warningField: $0]) } ?? document
    }

    /// Lists the warnings of all Pods, which happens at most every 15 seconds.
    private func readWarnings() async {
        // The kubelet needs a moment to report its first failure.
        await Task.pause(for: .seconds(3))
        if let events = await ifAvailable({ try await api.warnings() }) {
            let causes = events.filter(PodState.mayExplainWait)
                .map { ($0.text(at: "involvedObject.uid") ?? "", $0) }
            state.withLock { $0.warnings = Dictionary(causes) { $1 } }
        }
        await Task.pause(for: .seconds(12))
        state.withLock { $0.isReadingWarnings = false }
    }

    /// Records that the copy is being read, and starts to keep it current if nothing does yet.
    private func use() {
        let former = state.withLock { exchange(&$0.usedAt, with: SystemClock.monotonic) }
        if former == nil { Task { await keepCurrent() } }
    }

    /// Discards the copy if nobody reads it any more, and returns whether it did.
    private func stopIfUnused() -> Bool {
        state.withLock { state in
            if let used = state.usedAt, SystemClock.monotonic < used + Self.restInterval {
                return false
            }
            state = State(observers: state.observers)
            return true
        }
    }

    private func keepCurrent() async {
        var backoff = PodBackoff(upTo: .seconds(16), seed: .random(in: 0 ... .max))
        var version: String?  // Where the next watch begins; `nil` if a list must come first.
        var nextWatch = SystemClock.monotonic  // After a failed watch, only lists run until then.
        var hasWarned = false
        while !stopIfUnused() {
            let start = SystemClock.monotonic
            if let known = version.take(), nextWatch <= start {
                do throws(PodAPI.Failure) {
                    version = try await follow(from: known)
                    hasWarned = false
                } catch {
                    nextWatch = SystemClock.monotonic + Self.restInterval
                    if !hasWarned {
                        hasWarned = true
                        log.warning(
                            "pod.watch-failed",
                            ["site": "\(site)", "error": error.message]
                        )
                    }
                }
                // After a watch that ended within 5 s, pause and list again: it may have delivered
                // nothing, and the server must not be asked in a tight loop.
                guard SystemClock.monotonic < start + .seconds(5) else { continue }
                version = nil
            } else {
                let listed = await list()
                version = listed.version
                if listed.hasChanged { backoff.reset() }
                if version != nil, nextWatch <= SystemClock.monotonic { continue }
            }
            await Task.pause(for: backoff.next())
        }
    }

    /// Replaces the copy, and returns the version from which to watch.
    private func list() async -> (version: String?, hasChanged: Bool) {
        do throws(PodAPI.Failure) {
            let list = try await api.listPods()
            let pods = Dictionary(list.items.map { (PodState($0).name, $0) }) { $1 }
            let (former, observers) = state.withLock { state in
                state.failure = nil
                state.heardAt = SystemClock.monotonic
                return (exchange(&state.pods, with: pods), state.observers)
            }
            for (name, observer) in observers where former[name] != pods[name] { observer.wake() }
            return (list.version, former != pods)
        } catch {
            state.withLock { state in
                state.pods = [:]
                state.failure = error
            }
            return (nil, false)
        }
    }

    /// Applies changes until the watch ends, and returns its last version, or `nil` if Kubernetes
    /// no longer has the changes since `start` or has not even sent a bookmark.
    private func follow(from start: String) async throws(PodAPI.Failure) -> String? {
        var version: String? = start
        var isSilent = true
        try await api.watch(from: start) { change in
            guard version != nil else { return }  // Ignore changes once the version is lost.
            version = change.version
            isSilent = false
            if version != nil { state.withLock { $0.heardAt = SystemClock.monotonic } }
            guard [.added, .modified, .deleted].contains(change.kind) else { return }
            let name = PodState(change.object).name
            let observer = state.withLock { state in
                state.pods[name] = change.kind == .deleted ? .none : .some(change.object)
                return state.observers[name]
            }
            observer?.wake()
        }
        return isSilent ? nil : version
    }
}
