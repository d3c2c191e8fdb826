// The routes that every kind of object has: list, show, delete.

package import Manifests

extension Endpoints {
    /// Those of `kind`, for whoever learns only at run time which it is.
    ///
    /// Jobs and calendars answer these questions too, by endpoints that can do more.
    package static func objects(of kind: ManifestKind) -> ObjectEndpoints<AnyObjectView> {
        ObjectEndpoints(kind)
    }

    package static let pools = ObjectEndpoints<PoolView>(.pool)
}

/// The endpoints under `/v1/PLURAL` of one kind of object, which is shown as a `View`.
package struct ObjectEndpoints<View: Payload>: Sendable {
    package let kind: ManifestKind
    package let list: Endpoint<Nothing, PageQuery, Nothing, Listing<View, Nothing>>
    package let show: Endpoint<String, Nothing, Nothing, View>
    package let delete: Endpoint<String, TrialQuery, Nothing, DeletedView>

    package init(_ kind: ManifestKind) {
        self.kind = kind
        list = Endpoint(.get, kind.pathOfAll, "Lists \(kind.plural)")
        show = Endpoint(.get, kind.pathOfOne, "Shows a \(kind.rawValue)")
        delete = Endpoint(.delete, kind.pathOfOne, "Deletes a \(kind.rawValue) that nothing uses")
    }
}

extension ManifestKind: Worded {
    /// Whether routes of its own edit it, and not only manifests.
    ///
    /// Then every change, a deletion too, has to name the version that it is based on.
    package var isEditedByVersion: Bool { [.job, .calendar].contains(self) }

    var pathOfAll: String { "/v1/\(plural)" }
    var pathOfOne: String { pathOfAll + "/{name}" }
}
