// The routes that every kind of object has: list, show, delete.

package import Manifests

extension Endpoints {
    /// Returns the endpoints of `kind`, for callers that choose the kind at run time.
    ///
    /// Jobs and calendars serve these requests too, through endpoints with more features.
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
    package let delete: Endpoint<String, DryRunQuery, Nothing, DeletedView>

    package init(_ kind: ManifestKind) {
        self.kind = kind
        list = Endpoint(kind.collectionPath, "Lists \(kind.plural)")
        show = Endpoint(kind.itemPath, "Shows a \(kind.rawValue)")
        delete = Endpoint(
            method: .delete,
            kind.itemPath,
            "Deletes a \(kind.rawValue) that is not in use"
        )
    }
}

extension ManifestKind: WireEnum {
    /// Whether this kind has its own edit routes, in addition to manifests.
    ///
    /// If so, every change, including a deletion, must name the version that it is based on.
    package var isEditedByVersion: Bool { [.job, .calendar].contains(self) }

    var collectionPath: String { "/v1/\(plural)" }
    var itemPath: String { collectionPath + "/{name}" }
}
