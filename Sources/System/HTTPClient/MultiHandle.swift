internal import CCurl

/// The `CURLM *` that runs all transfers of one thread.
// Guarded by confinement to the loop's thread; other threads call only `wake`, under one of the
// loop's locks.
@safe struct MultiHandle: @unchecked Sendable {
    private let pointer: UnsafeMutableRawPointer

    init() {
        guard let made = unsafe curl_multi_init() else { preconditionFailure("out of memory") }
        unsafe pointer = made
        // An HTTP/2 server that retires a shared connection refuses the requests in flight on it,
        // and curl does not tell those from requests that the server has taken.
        unsafe ccurl_forbid_multiplexing(made)
    }

    /// Interrupts the current or the next ``wait()``.
    func wake() {
        unsafe curl_multi_wakeup(pointer)
    }

    func add(_ transfer: Transfer) {
        unsafe curl_multi_add_handle(pointer, transfer.handle)
    }

    func remove(_ transfer: Transfer) {
        unsafe curl_multi_remove_handle(pointer, transfer.handle)
    }

    /// Sets how many connections may stay open; `CURLMOPT_MAXCONNECTS(3)`.
    func keepConnections(upTo count: Int) {
        unsafe ccurl_keep_connections(pointer, count)
    }

    /// Advances every transfer as far as possible without blocking, and runs their callbacks.
    func perform() {
        var count: Int32 = 0
        unsafe curl_multi_perform(pointer, &count)
    }

    /// Waits until a socket is ready, a timeout of curl's is due, or ``wake()``.
    func wait() {
        // curl shortens this by its own timers; the number is only an upper bound.
        unsafe curl_multi_poll(pointer, nil, 0, 60_000, nil)
    }

    /// Returns the key and result of the next finished transfer, if any.
    func nextResult() -> (key: Transfer.Key, code: CURLcode)? {
        var left: Int32 = 0
        while let message = unsafe curl_multi_info_read(pointer, &left) {
            if unsafe message.pointee.msg == CURLMSG_DONE,
                let handle = unsafe message.pointee.easy_handle
            {
                return unsafe (Transfer.Key(bitPattern: handle), ccurl_result(message))
            }
        }
        return nil
    }

    /// Closes all connections; no transfer may be left.
    func free() {
        unsafe curl_multi_cleanup(pointer)
    }
}
