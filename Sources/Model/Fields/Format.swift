package import Vocabulary

/// Decodes and encodes values of one type, and describes their schema.
package struct Format<Content>: Sendable {
    package let shape: Shape
    /// Decodes as much of a value as possible, and reports every error at its location.
    ///
    /// It returns `nil` only after reporting an error.
    package let read: @Sendable (Value, DocumentLocation) -> Content?
    /// Encodes a value, so that `read` decodes it to an equal one.
    package let write: @Sendable (Content) -> Value

    package init(
        _ shape: Shape,
        read: @escaping @Sendable (Value, DocumentLocation) -> Content?,
        write: @escaping @Sendable (Content) -> Value
    ) {
        self.shape = shape
        self.read = read
        self.write = write
    }

    /// Creates a format that refuses what `parse` does not understand with "write `advice`".
    package init(
        _ shape: Shape,
        advice: String,
        parse: @escaping @Sendable (Value) -> Content?,
        write: @escaping @Sendable (Content) -> Value
    ) {
        self.shape = shape
        self.write = write
        read = { value, location in
            let content = parse(value)
            if content == nil { location.reportInvalid(value, write: advice) }
            return content
        }
    }

    package func reading(by read: @escaping @Sendable (Value, DocumentLocation) -> Content?) -> Self
    {
        Self(shape, read: read, write: write)
    }

    /// Returns a format for another type; `convert` must report an error when it returns `nil`.
    package func converted<Other>(
        _ convert: @escaping @Sendable (Content, DocumentLocation) -> Other?,
        back: @escaping @Sendable (Other) -> Content
    ) -> Format<Other> {
        Format<Other>(shape) { value, location in
            read(value, location).flatMap { convert($0, location) }
        } write: {
            write(back($0))
        }
    }

    /// Returns a format that rejects values failing `isValid` with "write `advice`".
    package func only(
        _ advice: String,
        where isValid: @escaping @Sendable (Content) -> Bool
    ) -> Self {
        refined { content, location in
            location.require(isValid(content), of: write(content), write: advice)
        }
    }

    /// Returns a format that rejects values failing `accepts`, which must report their errors.
    package func refined(_ accepts: @escaping @Sendable (Content, DocumentLocation) -> Bool) -> Self
    {
        reading { value, location in
            read(value, location).flatMap { accepts($0, location) ? $0 : nil }
        }
    }

    /// Returns a format that also runs `check` on the decoded value, and keeps it despite errors.
    package func checked(_ check: @escaping @Sendable (Content, DocumentLocation) -> Void) -> Self {
        refined { content, location in
            if location.context.collectsErrors { check(content, location) }
            return true
        }
    }

    /// Like ``only(_:where:)``, but keeps an invalid value, so that later checks still see it.
    package func expecting(
        _ advice: String,
        where isValid: @escaping @Sendable (Content) -> Bool
    ) -> Self {
        checked { if !isValid($0) { $1.reportInvalid(write($0), write: advice) } }
    }

    /// Returns a format that also runs `check` on the raw value, even if decoding failed.
    package func inspected(_ check: @escaping @Sendable (Value, DocumentLocation) -> Void) -> Self {
        reading { value, location in
            let content = read(value, location)
            if location.context.collectsErrors { check(value, location) }
            return content
        }
    }

    /// Returns a copy with a `shape` that describes the accepted values more precisely.
    package func described(as shape: Shape) -> Self {
        Self(shape, read: read, write: write)
    }

    /// Adds a `short` form, read where `isShort` holds and written where `shorten` succeeds.
    package func or<Short>(
        _ short: Format<Short>,
        where isShort: @escaping @Sendable (Value) -> Bool,
        expand: @escaping @Sendable (Short) -> Content,
        shorten: @escaping @Sendable (Content) -> Short? = { _ in nil }
    ) -> Self {
        Self(.oneOf([short.shape, shape])) { value, location in
            isShort(value) ? short.read(value, location).map(expand) : read(value, location)
        } write: { content in
            shorten(content).map(short.write) ?? write(content)
        }
    }

    /// A format that reports the same errors, but returns the raw value.
    package var raw: Format<Value> {
        Format<Value>.data.described(as: shape).reading { value, location in
            _ = read(value, location)
            return value
        }
    }
}
