// The endpoints for the keys that encrypt gossip; no response contains a key itself.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let keys = Endpoint<Nothing, Nothing, Nothing, KeyListing>(
        .get,
        "/v1/cluster/keys",
        "Lists the keys, and who has them"
    )
    package static let addKey = Endpoint<Nothing, Nothing, KeyRequest, ChangedKeyView>(
        .post,
        "/v1/cluster/keys",
        "Adds a key",
        statuses: [200, 201]
    )
    package static let useKey = Endpoint<String, Nothing, EmptyRequest, ChangedKeyView>(
        .post,
        "/v1/cluster/keys/{id}:use",
        "Seals with a key from now on"
    )
    package static let removeKey = Endpoint<String, Nothing, Nothing, RemovedKeyView>(
        .delete,
        "/v1/cluster/keys/{id}",
        "Takes a key away"
    )
}

/// All keys of a cluster.
package typealias KeyListing = Listing<KeyView, KeyRingView>

/// The properties of the key ring as a whole.
package struct KeyRingView: Payload {
    package var cluster = ""
    package var version: Int64 = 0
    package var activeKey = 0

    package init() {}

    package static let table = FieldTable<Self>([
        .clusterFingerprint(\.cluster), .ringVersion(\.version), .activeKey(\.activeKey),
    ])
}

/// The fields common to every response about a key, inlined into that response.
package struct KeyHead: Payload {
    /// A key's stage in the rotation.
    package enum State: String, WireEnum { case waiting, used, retired }

    package var id = 0
    package var fingerprint = ""
    package var state = OpenEnum<State>(text: "")

    package init() {}

    package static let table = FieldTable<Self>([
        .always("id", \.id, "From 1 to 255.", as: 2),
        .always("fingerprint", \.fingerprint, "Tells it from others.", as: "7b1e40b9c2a56d38"),
        .always("state", \.state, "Whether members will seal with it, do, or did."),
    ])
}

/// A key, and which of the present members have it.
package struct KeyView: Payload {
    package var head = KeyHead()
    package var added: Instant?
    package var author = ""
    package var holders: [NodeName] = []
    package var lacking: [NodeName] = []
    package var encrypting: [NodeName] = []

    package init() {}

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .always("added", \.added, "When; null for the cluster's first key."),
            .always("by", \.author, "Who has added it.", as: "ada"),
            .always("held_by", \.holders, "The members that have it."),
            .always("lacking", \.lacking, "Those that have not, or did not answer.", as: ["web2"]),
            .always("sealing", \.encrypting, "Those that seal with it."),
        ]
    )
}

/// The options for adding a key.
package struct KeyRequest: Payload {
    package var excluded: [NodeName] = []

    package init() {}

    package static let table = FieldTable<Self>([
        Field.defaulted(
            "forget",
            \.excluded,
            "Absent members that are not to get the key.",
            format: names
        )
        .readingNull
    ])

    /// Rejects the list if any name is invalid, since ignoring one could hand the key to an
    /// attacker.
    private static let names = Format<[NodeName]>([NodeName].wireFormat.shape) { value, location in
        guard let names = value.array?.compactMap(\.string), names.count == value.array?.count
        else {
            location.reportInvalid(value, write: #"a list of names, such as ["n3"]"#)
            return nil
        }
        return names.map { NodeName($0) }
    } write: {
        .of($0.map(\.text))
    }
}

/// A key that has just been added, or put to use.
package struct ChangedKeyView: Payload {
    package var head = KeyHead()
    package var version: Int64 = 0
    package var isNew = true

    package init() {}

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .ringVersion(\.version),
            .always("new", \.isNew, "Whether this request has made it.", as: true),
        ]
    )
}

/// The response to removing a key.
package struct RemovedKeyView: Payload {
    package var id = 0
    package var version: Int64 = 0
    package var activeKey = 0

    package init() {}

    package static let table = FieldTable<Self>([
        .always("id", \.id, "The number that it had."),
        .ringVersion(\.version),
        .activeKey(\.activeKey),
    ])
}

extension Field where Owner: Payload {
    static func clusterFingerprint(_ path: Path<String>) -> Self {
        .always("cluster", path, "The cluster's fingerprint.", as: "00f1e2d3c4b5a697")
    }

    static func activeKey(_ path: Path<Int>) -> Self {
        .always("use", path, "The key that members are to seal with.", as: 2)
    }

    fileprivate static func ringVersion(_ path: Path<Int64>) -> Self {
        .always("version", path, "Grows with every change of the keys.", as: 3)
    }
}
