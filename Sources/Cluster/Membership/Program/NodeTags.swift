internal import Vocabulary

/// Validates nodes' tags, wherever they are given: in settings, to `join`, or for a join token.
package enum NodeTags {
    /// The tag in which a node publishes the version of its time zone data.
    package static let zoneData = "tzdata"

    /// Parses arguments of the form `KEY=VALUE`.
    package static func parse(_ arguments: [String]) throws(MemberError) -> [String: String] {
        var tags: [String: String] = [:]
        for argument in arguments {
            guard let sign = argument.firstIndex(of: "="), sign > argument.startIndex,
                argument.utf8.count <= 256
            else {
                throw MemberError("--tag is \"\(argument)\". Write KEY=VALUE, as in disk=ssd")
            }
            tags[String(argument[..<sign])] = String(argument[sign...].dropFirst())
        }
        for own in [zoneData, ServedTenants.tag, ContainerTask.nodeTag, PodTask.nodeTag]
        where tags[own] != nil {
            throw MemberError("--tag \(own)= is set by the node itself; use another key")
        }
        guard tags.count < 32 else {
            throw MemberError("More than 31 tags were given with --tag; leave some out")
        }
        return tags
    }

    /// The arguments that stand for `tags`, in order.
    package static func arguments(for tags: [String: String]) -> [String] {
        tags.map { "\($0)=\($1)" }.sorted()
    }

    /// Like ``parse(_:)``, but also refuses tags that a line of a settings file cannot hold.
    package static func parseForSettings(
        _ arguments: [String]
    ) throws(MemberError) -> [String: String] {
        for tag in arguments
        where tag != tag.sanitized
            || tag.contains(where: { $0.isWhitespace || "#\"'".contains($0) })
        {
            throw .invalid("tag", tag, "Leave out spaces, quotes and #")
        }
        return try parse(arguments)
    }
}
