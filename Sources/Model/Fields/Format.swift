// How one Swift type is written in JSON and YAML.

package import Vocabulary

/// Reads and writes values of one type, and says what they look like.
package struct Format<Content>: Sendable {
    package let shape: Shape
    /// Tells every fault at its place, and answers what could be read all the same.
    ///
    /// It answers `nil` only after a fault.
    package let read: @Sendable (Value, Place) -> Content?
    /// What `read` takes back to the same.
    package let write: @Sendable (Content) -> Value

    package init(
        _ shape: Shape,
        read: @escaping @Sendable (Value, Place) -> Content?,
        write: @escaping @Sendable (Content) -> Value
    ) {
        self.shape = shape
        self.read = read
        self.write = write
    }

    /// The same for another type; `convert` tells a fault where it answers `nil`.
    package func converted<Other>(
        _ convert: @escaping @Sendable (Content, Place) -> Other?,
        back: @escaping @Sendable (Other) -> Content
    ) -> Format<Other> {
        Format<Other>(shape) { value, place in
            read(value, place).flatMap { convert($0, place) }
        } write: {
            write(back($0))
        }
    }

    /// The same for only what `isRight`; anything else is refused with "write `advice`".
    package func only(
        _ advice: String,
        where isRight: @escaping @Sendable (Content) -> Bool
    ) -> Self {
        refined { content, place in
            place.demand(isRight(content), of: write(content), write: advice)
        }
    }

    /// The same for only what `admits`, which tells the faults of what it does not.
    package func refined(_ admits: @escaping @Sendable (Content, Place) -> Bool) -> Self {
        converted {
            admits($0, $1) ? $0 : nil
        } back: {
            $0
        }
    }

    /// The same with further faults of what was read, which is taken all the same.
    package func checked(_ check: @escaping @Sendable (Content, Place) -> Void) -> Self {
        refined { content, place in
            if place.reading.wantsFaults { check(content, place) }
            return true
        }
    }

    /// The same with further faults of what was written, whether it could be read or not.
    package func inspected(_ check: @escaping @Sendable (Value, Place) -> Void) -> Self {
        Self(
            shape,
            read: { value, place in
                let content = read(value, place)
                if place.reading.wantsFaults { check(value, place) }
                return content
            },
            write: write
        )
    }

    /// The same with a `shape` that says more exactly what it takes.
    package func described(as shape: Shape) -> Self {
        Self(shape, read: read, write: write)
    }

    /// Takes a `short` form as well, wherever a value `isShort`, and writes it if `shorten` can.
    package func or<Short>(
        _ short: Format<Short>,
        where isShort: @escaping @Sendable (Value) -> Bool,
        expand: @escaping @Sendable (Short) -> Content,
        shorten: @escaping @Sendable (Content) -> Short?
    ) -> Self {
        Self(.oneOf([short.shape, shape])) { value, place in
            isShort(value) ? short.read(value, place).map(expand) : read(value, place)
        } write: { content in
            shorten(content).map(short.write) ?? write(content)
        }
    }

    /// Tells the same faults, and keeps the value as it was written.
    package var asWritten: Format<Value> {
        Format<Value>(shape) { value, place in
            _ = read(value, place)
            return value
        } write: {
            $0
        }
    }
}
