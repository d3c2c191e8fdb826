// Serves the watch feed as an HTTP response, identically on nodes and masters.

package import HTTPService
package import JobList
internal import Manifests
internal import Operations
package import Vocabulary

/// Serves `?watch=1&since=REV&mode=every|latest` and `/v1/events`.
package enum FeedResponse {
    /// The kinds that users may watch, which excludes tokens and the desired state of nodes.
    private static let watchable = Set(ManifestKind.allCases.map(\.objectKind))

    /// A response that follows the job list from `since`, or starts with a full listing.
    ///
    /// If `kinds` is `nil`, it covers all watchable kinds in every tenant that the caller may see,
    /// unless the request names one. Otherwise it covers the tenants that a plain listing would.
    package static func make(
        for call: Call,
        feed: ChangeFeed,
        kinds: Set<ObjectKind>?
    ) async throws -> HTTPResponse {
        let since = try position(call)?.list
        let mode = try mode(call)
        let tenants = tenants(of: call, kinds: kinds)
        do throws(FeedError) {
            return try await FeedBody.open(
                feed,
                since: since,
                filter: FeedFilter(tenants: tenants, kinds: kinds ?? watchable, names: call.filter),
                mode: mode,
                form: FeedFormat(accept: call.request.header("accept")),
                for: call.principal
            ).response
        } catch {
            throw Problem(error)
        }
    }

    /// The tenants whose events the caller receives, or `nil` for all.
    static func tenants(of call: Call, kinds: Set<ObjectKind>?) -> Set<String>? {
        let isForAllTenants =
            kinds == nil && call.principal.clusterRole != nil
            && call.request.parameter("tenant") == nil
        return isForAllTenants ? nil : call.listedTenant.map { Set([$0]) }
    }

    /// The position to resume from: `Last-Event-ID` if valid, otherwise `since`.
    ///
    /// The header wins because an EventSource reconnects with its original URL.
    static func position(_ call: Call) throws -> FeedPosition? {
        let seen = call.request.header("last-event-id")
        if let position = seen.flatMap(FeedPosition.init) { return position }
        guard let text = call.request.parameter("since") ?? seen else { return nil }
        guard let position = FeedPosition(text) else {
            throw Problems.feeds.sinceInvalid(text)
        }
        return position
    }

    static func mode(_ call: Call) throws -> FeedMode {
        guard let text = call.request.parameter("mode") else { return .every }
        guard let mode = FeedMode(rawValue: text) else {
            throw Problems.feeds.modeInvalid(text)
        }
        return mode
    }
}

extension Problem {
    init(_ error: FeedError) {
        switch error {
        case .compacted(_, let head), .reset(let head):
            self = Problems.feeds.feedExpired(error.description).with(extra: [
                "head": .string(head.description)
            ])
        case .future, .unavailable, .cancelled:
            self = Problems.edits.listUnavailable(error.description)
        }
    }
}
