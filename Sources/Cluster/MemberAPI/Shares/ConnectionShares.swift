internal import HTTPService
internal import Synchronization
internal import Vocabulary

/// Limits each tenant and caller to a share of this member's connections, so none takes them all.
///
/// Streams get 1/2, requests 1/4 and relays 1/8; the rest is reserved for members and `/healthz`.
package final class ConnectionShares: Sendable {
    /// The purpose of a connection; each has its own pool of slots.
    package enum Use: CaseIterable, Sendable {
        /// A response that stays open: a feed, a log, a poll, or a request with `wait`.
        case stream
        /// Any other request in flight; separate, so that a worker's polls never block its reports.
        case request
        /// A long poll from another member, which is relaying a log to one of its own clients.
        case relay

        /// An empty table with this use's fraction of `connections`.
        package func table(among connections: Int) -> ShareTable {
            switch self {
            case .stream: ShareTable(slots: connections / 2)
            case .request: ShareTable(slots: connections / 4)
            case .relay: ShareTable(slots: connections / 8)
            }
        }

        fileprivate var label: Reason {
            switch self {
            case .stream: Problems.callers.streamsOpen()
            case .request: Problems.callers.requestsInProgress()
            case .relay: Problems.callers.followers()
            }
        }
    }

    /// A connection slot that is released exactly once, explicitly or on deinit.
    final class Slot: Sendable {
        private let onRelease: Mutex<(@Sendable () -> Void)?>

        fileprivate init(_ onRelease: @escaping @Sendable () -> Void) {
            self.onRelease = Mutex(onRelease)
        }

        deinit { release() }

        func release() { onRelease.withLock { $0.take() }?() }
    }

    /// The query parameter in which a relaying member names the tenant that it waits for.
    static let relayedTenant = "for_tenant"

    private let tables: Mutex<[Use: ShareTable]>

    /// Divides up `connections`, the server's connection limit.
    package init(connections: Int = HTTPServerSettings().maximumConnections) {
        let empty = Use.allCases.map { ($0, $0.table(among: connections)) }
        tables = Mutex(Dictionary(uniqueKeysWithValues: empty))
    }

    /// Wraps `route` so that it rejects callers who exceed their share.
    func guarding(_ route: Route) -> Route {
        guard route.share != .none else { return route }
        var guarded = route
        guarded.handler = { call in try await self.respond(call, by: route) }
        return guarded
    }

    private func respond(_ call: Call, by route: Route) async throws -> HTTPResponse {
        guard let use = Self.use(of: call, by: route) else { return try await route.handler(call) }
        let party = ShareParty(of: call, by: route)
        var slot = try acquire(use, for: party)
        var response: HTTPResponse
        do { response = try await route.handler(call) } catch {
            slot.release()
            throw error
        }
        guard case .stream(let stream) = response.body else {
            slot.release()
            return response
        }
        // The response turned out to stay open, so it moves to the pool of streams.
        if use == .request {
            slot.release()
            do { slot = try acquire(.stream, for: party) } catch {
                stream.cancel()
                throw error
            }
        }
        response.body = .stream(CountedStream(stream, in: slot))
        return response
    }

    /// The pool in which `call` counts; `nil` for members' requests, which are unlimited.
    private static func use(of call: Call, by route: Route) -> Use? {
        guard route.access != .open else { return .request }
        let staysOpen = route.share == .stream || call.request.parameter("wait") != nil
        if call.principal.isMember { return staysOpen && route.access == .cluster ? .relay : nil }
        return staysOpen ? .stream : .request
    }

    /// Acquires a slot for `party`; throws if its share is used up.
    func acquire(_ use: Use, for party: ShareParty) throws -> Slot {
        let holder = party.holder
        // The table returns the limit that is exceeded, so `nil` means that it granted a slot.
        guard let exceeded = tables.withLock({ $0[use]?.acquire(for: holder) }) else {
            return Slot { self.tables.withLock { $0[use]?.release(for: holder) } }
        }
        let (who, count) =
            switch exceeded {
            case .tenant(let count): (party.groupName, count)
            case .caller(let count): (party.name, count)
            }
        throw Problems.callers.quotaExceeded(who, count, use.label)
    }
}
