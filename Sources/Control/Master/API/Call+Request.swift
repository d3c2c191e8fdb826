// What several routes read from a request.

internal import HTTPService
internal import JobList
internal import MemberAPI
internal import Vocabulary

extension Call {
    /// Refuses a body whose tenant differs from the request's.
    func checkTenant(_ named: String?) throws {
        guard let named, named != tenant else { return }
        throw Problems.routes.tenantDiffers(named, tenant).at(
            "#/tenant",
            Problems.routes.requestTenant(tenant)
        )
    }
}

extension MasterContext {
    /// Waits up to 5 s for `Rota-Min-Revision`, so that a client can read what it has just written.
    func waitForMinRevision(of call: Call) async throws {
        guard let text = call.request.header("rota-min-revision") else { return }
        guard let wanted = Revision(text) else {
            throw Problems.routes.minRevisionInvalid(text)
        }
        do throws(FeedError) {
            try await feed.cursor(since: wanted).prepare()
        } catch .future {
            throw Problems.routes.revisionNotSeen("\(wanted)")
        } catch {
            // If the revision is too old, this master has already passed it.
        }
    }
}
