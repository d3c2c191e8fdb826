internal import Glibc
package import Vocabulary

/// Reads this process's environment.
package enum ProcessVariables {
    /// The value of the variable `name`, or `nil` if it is not set.
    package static func value(of name: String) -> String? {
        unsafe getenv(name).map { unsafe String(cString: $0) }
    }

    package static func value(of name: EnvironmentVariable) -> String? { value(of: name.rawValue) }

    package static var all: [String: String] {
        var variables: [String: String] = [:]
        var entry = unsafe environ
        while let text = unsafe entry.pointee {
            let name = String(unsafe String(cString: text).prefix { $0 != "=" })
            variables[name] = value(of: name)
            unsafe entry += 1
        }
        return variables
    }
}
