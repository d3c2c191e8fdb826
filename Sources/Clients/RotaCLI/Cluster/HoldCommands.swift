internal import API
internal import CommandTable

/// The commands `cluster hold` and `cluster release`.
struct HoldCommands: CommandHandler {
    static let reason = Option.reason("Why; the status shows it to all tenants")

    let session: Session

    func hold() async throws(Failure) {
        guard let reason = given.text(Self.reason), !reason.isEmpty else {
            throw .usage("a hold needs a reason", next: "rota cluster hold --reason TEXT")
        }
        try session.confirm("Hold the cluster, so that no tenant's jobs start and no alert is sent")
        let view = try await hold(because: reason)
        report("the cluster is on hold; runs in progress continue", view)
        session.printNote("To end it: rota cluster release")
    }

    func hold(because reason: String) async throws(Failure) -> Encoded<HoldView> {
        let body = HoldRequest { $0.reason = reason }
        return try await api.change(Endpoints.holdCluster(Nothing(), body: body)).response
    }

    func release() async throws(Failure) {
        let view = try await api.change(Endpoints.releaseCluster(Nothing())).response
        report("the cluster is released; each job's misfire decides about missed times", view)
    }

    private func report(_ text: String, _ view: Encoded<HoldView>) {
        session.report(text, revision: "\(view.revision)", object: view.value, as: ["cluster"])
    }
}
