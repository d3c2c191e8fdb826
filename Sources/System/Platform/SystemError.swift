// The error for a failed system call.

internal import Glibc

/// The `errno` of a failed system call, and the operation that was attempted.
package struct SystemError: Error, Equatable, Sendable {
    package let code: Int32
    /// What was being done, with the path or address in it: `open /var/lib/rota/node.db`.
    package let operation: String

    package init(code: Int32, while operation: String) {
        self.code = code
        self.operation = operation
    }

    /// The error of the call that just failed on this thread.
    package static func last(while operation: String) -> Self {
        Self(code: errno, while: operation)
    }
}

/// Returns the result of a system call, or throws its `errno` if the result is negative.
@discardableResult
func checked<Result: SignedInteger>(
    _ result: Result,
    to operation: @autoclosure () -> String
) throws(SystemError) -> Result {
    guard result >= 0 else { throw .last(while: operation()) }
    return result
}

/// Repeats a system call for as long as a signal interrupts it.
func uninterrupted<Result: SignedInteger>(_ call: () -> Result) -> Result {
    while true {
        let result = call()
        if result >= 0 || errno != EINTR { return result }
    }
}

extension SystemError: CustomStringConvertible {
    package var description: String {
        unsafe "cannot \(operation): \(String(cString: strerror(code))) (errno \(code))"
    }
}
