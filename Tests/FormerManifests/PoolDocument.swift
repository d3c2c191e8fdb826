// What is said of a pool.

package import Vocabulary

/// The spec of a pool.
package enum PoolDocument {
    /// Checks what somebody wrote, and answers it as it is stored.
    package static func spec(_ value: Value, at pointer: String) throws(Problem) -> Value {
        var spec = WrittenFields()
        try MappingReader.read(value, at: pointer, known: ["limit", "description"]) { fields in
            if fields["limit"] == nil {
                fields.fault("limit", "this is missing; write how many may run at once")
            }
            spec["limit"] = .of(fields.integer("limit", in: 0...100_000))
            spec.add("description", fields.text("description", limit: 1_000) ?? "", unless: "")
        }
        return .object(spec.all)
    }
}
