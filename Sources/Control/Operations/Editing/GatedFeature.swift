internal import Documents
internal import Fields
internal import Gossip
internal import LockLease
internal import Manifests
internal import Messages
internal import Vocabulary

/// Something in an object's body that an edit may add only when every member supports it.
struct GatedFeature: Sendable {
    private static let newNames =
        "fill_names, the local time in a template, or a timer in a message"
    static let newTerms = "a wildcard other than a final *, label:, owner: or !"

    /// The features in the order in which they are checked, except for the two below.
    static let all: [Self] = [
        job(.jsonNames, "{{json.…}}", verb: "fill") { $0.hasJSONNames },
        job(.attachedFiles, "a script or files") { !$0.attached.isEmpty },
        job(.serialChains, "serial") { $0.flow.isSerial },
        job(.serialChains, "a reference to the results of all shards", verb: "fill") {
            $0.hasShardResults
        },
        job(.timers, "timers") { $0.timers != nil },
        job(.fallbacks, "fallbacks") { $0.hasFallbacks },
        job(.boundsAndCooldowns, "first_day, last_day or cooldown") { $0.hasBoundsOrCooldown },
        job(.extendedPatterns, #"\b or *?"#) { $0.hasNewerPatterns },
        job(.containers, "a container or a Pod") { $0.hasContainer || $0.pod != nil },
        job(.keptPods, PodTask.name(of: \.keepFailed), ClusterFeature.keptPods.isNeeded),
        job(.forbiddenRepetition, "node_loss: never", ClusterFeature.forbiddenRepetition.isNeeded),
        job(.outageGrace, FlowSpec.name(of: \.outageGrace), ClusterFeature.outageGrace.isNeeded),
        job(.signedRequests, "sign or no_retry", ClusterFeature.signedRequests.isNeeded),
        job(.extendedHooks, "previous_secret, duplicates, only_matching or a list in only") {
            $0.hasNewerHookFields
        },
        job(.multilineParameters, "a multiline parameter") { $0.hasMultilineParameters },
        job(.containerOptions, "map_user, init, shared_memory or registry_password") {
            $0.hasNewerContainerFields
        },
        job(.extendedJobFields, "alerts, unless_output, ~/ or {{scheduled_day}} as a date") {
            $0.hasExtendedFields
        },
        job(.secretURLs, "a secret in a URL", ClusterFeature.secretURLs.isNeeded),
        job(.outboxes, "an outbox") { $0.isOutbox },
        job(.timerGroups, TimerSpec.name(of: \.groupLimit), ClusterFeature.timerGroups.isNeeded),
        job(.cycles, "a cycle or an anchor") { $0.hasCycleOrAnchor },
        job(.extendedPlaceholders, newNames, verb: "fill") { $0.hasNewerNames },
        Self(feature: .extendedPlaceholders, name: newNames, verb: "fill", kind: .template) {
            let texts = JSON.parseIfValid($0)?.allStrings ?? []
            return texts.compactMap { text in ifValid { try MessageTemplate.parse(text) } }
                .flatMap(\.runVariables).contains(where: \.isNewInMessages)
        },
        Self(feature: .jobSelectors, name: newTerms, kind: .policy) {
            !PolicySpec(lenient: JSON.parseIfValid($0)?["spec"] ?? .null).selector.hasOnlyPrefixes
        },
        Self(feature: .applySets, name: "an apply set") { ObjectDocument.applySet(of: $0) != nil },
        Self(
            feature: .channelFields,
            name: "authorities, replicas, or a new form of address",
            kind: .channel
        ) { JSON.parseIfValid($0)?["spec"].flatMap { Channel($0) }?.needsRelease3 == true },
    ]

    /// A pool's rate limit, which is checked separately, with the other rules for timers.
    static let poolRate = Self(feature: .timers, name: "a rate", verb: "obey", kind: .pool) {
        PoolSpec(body: $0)?.rate != nil
    }

    /// A webhook job with followers, which is checked once the links between jobs are known.
    static let hookChains = Self(
        feature: .timerGroups,
        name: "a job after a webhook",
        verb: "start",
        kind: .job
    ) {
        JobDocument.salvage($0).map { $0.job.spec.hook != nil && !$0.job.links.followers.isEmpty }
            == true
    }

    let feature: ClusterFeature
    /// How the error message refers to the feature.
    let name: String
    /// The verb with which the error message says what an earlier release cannot do with it.
    var verb = "read"
    /// The kind of object that can have it; `nil` for any.
    var kind: ObjectKind?
    let isInBody: @Sendable ([UInt8]) -> Bool

    private static func job(
        _ feature: ClusterFeature,
        _ name: String,
        verb: String = "read",
        _ isUsed: @escaping @Sendable (JobSpec) -> Bool
    ) -> Self {
        Self(feature: feature, name: name, verb: verb, kind: .job) { body in
            JobDocument.salvage(body).map { isUsed($0.job.spec) } == true
        }
    }

    /// Refuses to add the feature while a member lacks it; an object that has it may keep it.
    func check(_ steps: [Editor.Replacement], in fleet: any Fleet) throws {
        let outdated = fleet.lacking(feature)
        guard !outdated.isEmpty else { return }
        for (edit, former) in steps where kind == nil || edit.key.kind == kind {
            let isAdded = edit.body.map(isInBody) == true && (former?.body).map(isInBody) != true
            guard isAdded else { continue }
            throw Problems.edits.releaseLacksFeature(edit.key.name, name, outdated, verb)
        }
    }
}
