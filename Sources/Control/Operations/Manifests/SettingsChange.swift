internal import Manifests
internal import Vocabulary

/// A tenant's settings as they are, and as a manifest of kind `tenant` will leave them.
struct SettingsChange {
    let stored: StoredTenant
    private(set) var new: TenantSpec

    init(of stored: StoredTenant) {
        self.stored = stored
        new = stored.spec
    }

    var isEmpty: Bool { new == stored.spec }

    /// Sets ``new`` to the settings `written` in a manifest, keeping the quotas if it omits them.
    ///
    /// `rota export` prints a nameless tenant manifest beside the jobs. So that a caller who may
    /// edit jobs but not the tenant can apply an export, such a manifest then changes nothing and
    /// gives a warning.
    mutating func apply(
        _ written: TenantSpec,
        from manifest: Manifest,
        by caller: Caller
    ) -> ManifestStep {
        let wanted =
            (manifest.spec[TenantSpec.quotasField] ?? .null) == .null
            ? written.with(quotas: stored.spec.quotas) : written
        func step(_ action: Manifest.Action, warning: Reason? = nil) -> ManifestStep {
            let diff = SpecDiff.lines(from: stored.spec.value, to: new.value)
            return ManifestStep(tenant: stored.name, action, diff: diff, warning: warning)
        }
        guard wanted != stored.spec else { return step(.unchanged) }
        guard manifest.name != nil || caller.may(.editTenant) else {
            return step(.unchanged, warning: Reasons.warnings.tenantSettingsKept())
        }
        new = wanted
        return step(stored.exists ? .update : .create)
    }
}
