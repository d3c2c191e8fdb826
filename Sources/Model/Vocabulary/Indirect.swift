/// Stores a property behind one reference, as `indirect` does for the case of an enum.
///
/// Copying the enclosing struct then retains one object instead of each string and collection in
/// the property. It is still a value: every change makes new storage, so it suits properties that
/// seldom change.
@usableFromInline
@propertyWrapper
package struct Indirect<Wrapped: Equatable & Sendable>: Equatable, Sendable {
    @usableFromInline
    final class Storage: Sendable {
        @usableFromInline let value: Wrapped

        @inlinable init(_ value: Wrapped) { self.value = value }
    }

    @usableFromInline var storage: Storage

    @inlinable package init(wrappedValue: Wrapped) { storage = Storage(wrappedValue) }

    @inlinable package var wrappedValue: Wrapped {
        get { storage.value }
        set { storage = Storage(newValue) }
    }

    @inlinable package static func == (left: Self, right: Self) -> Bool {
        left.storage === right.storage || left.storage.value == right.storage.value
    }
}
