internal import CCurl
internal import Glibc
internal import Synchronization

/// The client's thread, which runs all transfers in one `curl_multi_poll(3)` until it is stopped.
///
/// The multi handle belongs to the thread; others only wake it, which curl allows, and not once
/// the thread has freed it.
final class TransferLoop: Sendable {
    typealias Number = UInt64

    enum Command {
        case start(Number, TransferOrder)
        /// Ends a transfer as cancelled; does nothing if it is over.
        case cancel(Number)
        case resume(Number)
    }

    private struct State {
        var commands: [Command] = []
        var isStopping = false
        /// Whether the thread is waiting or about to, the only case in which a command wakes it.
        var isWaiting = false
    }

    /// The most connections beyond those in use, so that processes still get file descriptors.
    ///
    /// curl closes a surplus connection only when a transfer ends, so a burst may leave more open.
    private static let idleConnectionLimit = 128

    /// Set up once per process, before the first handle.
    private static let isCurlReady = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

    private let state = Mutex(State())
    private let lastNumber = Atomic<Number>(0)
    private let multi: MultiHandle
    /// Whether `multi` is gone; it has its own lock, because a woken thread needs `state` at once.
    private let isFreed = Mutex(false)

    init() {
        precondition(Self.isCurlReady, "libcurl cannot start")
        multi = MultiHandle()
        var thread = pthread_t()
        let code = unsafe pthread_create(
            &thread,
            nil,
            { context in
                guard let context = unsafe context else { return nil }
                unsafe Unmanaged<TransferLoop>.fromOpaque(context).takeRetainedValue().run()
                return nil
            },
            Unmanaged.passRetained(self).toOpaque()
        )
        precondition(code == 0, "pthread_create failed with \(code)")
        pthread_detach(thread)
    }

    /// Numbers a transfer before it starts, so that it can be cancelled from the first moment.
    func nextNumber() -> Number { lastNumber.add(1, ordering: .relaxed).newValue }

    /// Stops the thread; no transfer may be in progress.
    func stop() {
        state.withLock { $0.isStopping = true }
        wake()
    }

    func send(_ command: Command) {
        let wasWaiting = state.withLock { state in
            state.commands.append(command)
            return exchange(&state.isWaiting, with: false)
        }
        if wasWaiting { wake() }
    }

    /// Makes the thread go on without waiting for a socket or a timer; a transfer may call this.
    func wake() {
        isFreed.withLock { if !$0 { multi.wake() } }
    }

    /// Marks the thread as waiting if it has no commands, and returns whether it has none.
    private func prepareToWait() -> Bool {
        state.withLock { state in
            state.isWaiting = state.commands.isEmpty && !state.isStopping
            return state.isWaiting
        }
    }

    private func run() {
        var running: [Transfer.Key: Transfer] = [:]
        var keys: [Number: Transfer.Key] = [:]
        var mostRunning = 0
        let recent = RecentConnections()
        func cancel(_ number: Number) {
            guard let key = keys.removeValue(forKey: number),
                let transfer = running.removeValue(forKey: key)
            else { return }
            multi.remove(transfer)
            transfer.fail(.cancelled)
        }
        while true {
            let (commands, isStopping) = state.withLock { state in
                state.isWaiting = false
                return (exchange(&state.commands, with: []), state.isStopping)
            }
            if isStopping, commands.isEmpty { break }
            // Older transfers are cancelled after `perform`, so they can read a waiting response.
            var (startedNow, cancelLater) = (Set<Number>(), [Number]())
            for command in commands {
                switch command {
                case .start(let number, let order):
                    let transfer = Transfer(number, order, reusing: recent)
                    running[transfer.key] = transfer
                    keys[number] = transfer.key
                    startedNow.insert(number)
                    multi.add(transfer)
                    order.call.flowControl?.attach { [self] in send(.resume(number)) }
                case .cancel(let number):
                    if startedNow.contains(number) {
                        cancel(number)
                    } else {
                        cancelLater.append(number)
                    }
                case .resume(let number):
                    keys[number].flatMap { running[$0] }?.resume()
                }
            }
            // Size the cache by the peak: curl's default of four per transfer shrinks when idle.
            mostRunning = max(mostRunning, running.count)
            let idle = min(3 * mostRunning, Self.idleConnectionLimit)
            multi.keepConnections(upTo: running.count + idle)
            multi.perform()
            while let (key, code) = multi.nextResult() {
                guard let transfer = running[key] else { continue }
                multi.remove(transfer)
                if transfer.prepareToRestart() {
                    multi.add(transfer)
                    continue
                }
                (running[key], keys[transfer.number]) = (nil, nil)
                transfer.finish(code)
            }
            for number in cancelLater { cancel(number) }
            if prepareToWait() { multi.wait() }
        }
        isFreed.withLock { $0 = true }
        multi.free()
    }
}
