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

extension SystemError: CustomStringConvertible {
    package var description: String {
        unsafe "cannot \(operation): \(String(cString: strerror(code))) (errno \(code))"
    }
}
