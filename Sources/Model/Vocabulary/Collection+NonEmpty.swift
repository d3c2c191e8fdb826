// Converts formats that write an absent value as an empty one.

extension Collection {
    /// The collection, or `nil` if it is empty.
    package var nonEmpty: Self? { isEmpty ? nil : self }
}
