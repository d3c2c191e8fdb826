// The endpoints for the keys that encrypt gossip; no response contains a key itself.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let keys = GetEndpoint<Nothing, Nothing, KeyListing>(
        "/v1/cluster/keys",
        "Lists the encryption keys and the members that have them"
    )
    package static let addKey = Endpoint<Nothing, Nothing, KeyRequest, ChangedKeyView>(
        method: .post,
        "/v1/cluster/keys",
        "Adds a key",
        statuses: [200, 201]
    )
    package static let useKey = Endpoint<String, Nothing, EmptyRequest, ChangedKeyView>(
        method: .post,
        "/v1/cluster/keys/{id}:use",
        "Makes a key the active encryption key"
    )
    package static let removeKey = Endpoint<String, Nothing, Nothing, RemovedKeyView>(
        method: .delete,
        "/v1/cluster/keys/{id}",
        "Removes a key"
    )
}

package typealias KeyListing = Listing<KeyView, KeyRingView>

/// The properties of the key ring: the cluster's numbered keys, of which one encrypts.
package struct KeyRingView: PayloadStruct {
    package var cluster = ""
    package var version: Int64 = 0
    package var activeKey = 0

    package static let table = FieldTable<Self>([
        .clusterFingerprint(\.cluster), .ringVersion(\.version), .activeKey(\.activeKey),
    ])
}

/// The fields common to every response about a key, inlined into that response.
package struct KeyHead: PayloadStruct {
    /// A key's stage in the rotation: not yet in use, active (`used`), or no longer in use.
    package enum State: String, WireEnum { case waiting, used, retired }

    package var id = 0
    package var fingerprint = ""
    package var state = OpenEnum<State>(text: "")

    package static let table = FieldTable<Self>([
        .always("id", \.id, "The key's id, from 1 to 255.", as: 2),
        .always("fingerprint", \.fingerprint, "The key's fingerprint.", as: "7b1e40b9c2a56d38"),
        .always("state", \.state, "Whether the key is not yet in use, active, or retired."),
    ])
}

/// A key, and which of the present members have it.
package struct KeyView: PayloadStruct {
    package var head = KeyHead()
    package var added: Instant?
    package var author = ""
    package var holders: [NodeName] = []
    package var lacking: [NodeName] = []
    package var encrypting: [NodeName] = []

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .always("added", \.added, "When the key was added; null for the cluster's first key."),
            .always("by", \.author, "The user who added the key.", as: "ada"),
            .always("held_by", \.holders, "The members that have the key."),
            .always(
                "lacking",
                \.lacking,
                "The members that lack the key or did not respond.",
                as: ["web2"]
            ),
            .always("sealing", \.encrypting, "The members that encrypt with the key."),
        ]
    )
}

package struct KeyRequest: PayloadStruct {
    package var excluded: [NodeName] = []

    package static let table = FieldTable<Self>([
        Field.defaulted(
            "forget",
            \.excluded,
            "Offline members to lock out of the cluster: they will not receive the new key.",
            format: names
        )
        .readingNull
    ])

    /// Rejects a list with any invalid name, since ignoring one could hand the key to an attacker.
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
package struct ChangedKeyView: PayloadStruct {
    package var head = KeyHead()
    package var version: Int64 = 0
    package var isNew = true

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .ringVersion(\.version),
            .always("new", \.isNew, "Whether this request created the key.", as: true),
        ]
    )
}

package struct RemovedKeyView: PayloadStruct {
    package var id = 0
    package var version: Int64 = 0
    package var activeKey = 0

    package static let table = FieldTable<Self>([
        .always("id", \.id, "The id of the removed key."),
        .ringVersion(\.version),
        .activeKey(\.activeKey),
    ])
}

extension Field where Owner: Payload {
    static func clusterFingerprint(_ path: Path<String>) -> Self {
        .always("cluster", path, "The cluster's fingerprint.", as: "00f1e2d3c4b5a697")
    }

    static func activeKey(_ path: Path<Int>) -> Self {
        .always("use", path, "The id of the key that members should encrypt with.", as: 2)
    }

    fileprivate static func ringVersion(_ path: Path<Int64>) -> Self {
        .always(
            "version",
            path,
            "The version of the cluster's set of encryption keys, which increases with "
                + "every change.",
            as: 3
        )
    }
}
