// The endpoint that lists the runs holding a pool's slots, and the starts waiting for one.

package import Fields

extension Endpoints {
    package static let poolUse = GetEndpoint<String, Nothing, PoolUseView>(
        "/v1/pools/{name}/use",
        "Shows the runs that hold a pool's slots, and the starts waiting for one"
    )
}

/// The first hundred runs in a pool, and the first hundred starts waiting for it.
package struct PoolUseView: PayloadStruct {
    package var running: [RunView] = []
    package var waiting: [TriggerView] = []

    package static let table = FieldTable<Self>([
        .always("running", \.running, "The runs that hold a slot, oldest first."),
        .always("waiting", \.waiting, "The waiting starts, in queue order."),
    ])
}
