// A node's health reports for systemd and `rota doctor`.

internal import API
internal import Gossip
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Runner
internal import Vocabulary

private let reasons = Reasons.checks

extension NodeContext {
    var doctor: MemberDoctor {
        MemberDoctor(settings.member, services, client: client)
    }

    /// The line for `systemctl status`; it returns only if the node's and gossip's loops respond.
    func statusLine() async -> String {
        let status = await dispatcher.status
        let failing = await checks().filter { !$0.isPassing }.map(\.name)
        return "\(status.jobs) jobs, \(status.openRuns) running, \(await gossip.statusLine)"
            + (failing.isEmpty ? "" : "; not ready: \(failing.joined(separator: ", "))")
    }

    /// Runs the checks that are specific to nodes.
    func checkResults() async -> [CheckResult] {
        let session: CheckResult =
            await dispatcher.isTrusted
            ? .ok(.session, "the node has a session in the store and can claim runs")
            : .fail(.session, reasons.noSession(), fix: "journalctl -u rota-node")
        return [session, await checkRunner(), checkCgroups()] + (await checkHostRule())
            + checkTraces()
            + (await checkRefusedEnds()) + (await checkLogOffender()) + checkLogLimit()
            + checkLogStore() + checkKeyFile()
            + (await PodController(self).checkResults())
    }

    /// Checks that a transient node's key file has the current cluster key, since such a node keeps
    /// no other keys across a restart.
    ///
    /// An ephemeral node gets the current keys whenever it joins.
    private func checkKeyFile() -> [CheckResult] {
        let ring = keys.keys.ring
        guard Member.Transience(tags: settings.tags) == .forgottenAfterStop,
            let path = settings.member.keyFile,
            let given = ifAvailable({ try MemberOptions.key(at: path) }), given.used != ring.used
        else { return [] }
        return [.fail(.settings, reasons.keyFileOutdated(path), fix: reasons.saveKeys())]
    }

    private func checkLogStore() -> [CheckResult] {
        let path = settings.path(of: .logFailure)
        guard let bytes = ifAvailable({ try FileStore.read(path) }) else { return [] }
        let failure = reasons.logStoreFails(String(decoding: bytes, as: UTF8.self))
        return [.fail(.runner, failure, fix: "journalctl -u rota-runner -g failed")]
    }

    /// Names the oldest run whose end the store refuses, although it takes others.
    private func checkRefusedEnds() async -> [CheckResult] {
        guard let (run, refusal) = await completions.refusals.min(by: { $0.key < $1.key }) else {
            return []
        }
        var job: String?
        if let uid = refusal.job {
            job = await ifAvailable { try await replica.object(uid: uid) }?.key.name
        }
        let reason = Reasons.overdue.endRefused(run, job, "\(refusal.error)")
        return [.fail(.store, reason, fix: "journalctl -u rota-node -g finish")]
    }

    private func checkLogOffender() async -> [CheckResult] {
        guard let uid = text(at: settings.path(of: .logOffender)) else { return [] }
        let key = await ifAvailable { try await replica.object(uid: UID(uid)) }?.key
        let reason = reasons.logLimitExceeded(key?.name ?? uid, key?.tenant)
        return [.fail(.settings, reason, fix: reasons.raiseLogLimit())]
    }

    /// Warns for one day after `log-limit` has removed logs.
    private func checkLogLimit() -> [CheckResult] {
        guard let text = text(at: settings.path(of: .logLimit)), let time = Instant(rfc3339: text),
            time.duration(to: SystemClock.wall) < .seconds(86_400)
        else { return [] }
        return [.warn(.disk, reasons.logLimitReached(time), fix: reasons.raiseLogLimit())]
    }

    private func checkTraces() -> [CheckResult] {
        guard let spans else { return [] }
        guard let failure = spans.failure else {
            return [.ok(.traces, "spans sent: \(spans.counts.sent)")]
        }
        return [.warn(.traces, reasons.spansNotSent(failure), fix: reasons.checkCollector())]
    }

    /// Checks the host rule; returns only problems.
    private func checkHostRule() async -> [CheckResult] {
        let path = settings.host.ruleFile
        let rule: HostRule
        do throws(HostRuleError) {
            rule = try settings.host.readRule()
        } catch {
            return [.fail(.settings, reasons.ruleBroken("\(error)"), fix: reasons.editFile(path))]
        }
        let users = Set(rule.tenants.values.flatMap(\.users)).sorted()
        let missing = users.filter { name in ifSuccessful { try HostUser.named(name) } == nil }
            .map { CheckResult.fail(.settings, reasons.noUser(path, $0), fix: "useradd \($0)") }
        return missing + checkContainers(under: rule) + checkKubernetesCredentials(under: rule)
            + (await checkIsolation(under: rule))
    }

    /// Warns where tasks can reach another tenant's secrets, or the cluster's key.
    private func checkIsolation(under rule: HostRule) async -> [CheckResult] {
        let active: [String]
        do { active = try await replica.tenantsWithJobs() } catch {
            return [.warn(.replica, error.problem.reason, fix: "rota doctor --local")]
        }
        let (host, keyFile) = (settings.host, settings.member.keyFile)
        func canReadKey(_ userName: String) -> Bool {
            guard let user = ifSuccessful({ try HostUser.named(userName) }) else {
                return userName == HostUser.own.name
            }
            // The node's own user can also read the keys in its data folder.
            return [0, HostUser.ownID].contains(user.userID) || keyFile.map(user.mayRead) == true
        }
        let taskUser = host.taskUser ?? HostUser.own.name
        return rule.gaps(among: active, on: host, taskUser: taskUser, readsKey: canReadKey)
            .map { $0.warning(about: host.ruleFile, advice: rule.advice?.asReason) }
    }

    /// Reports when the tokens and certificates for Kubernetes expire, and fails shortly before.
    private func checkKubernetesCredentials(under rule: HostRule) -> [CheckResult] {
        let clusters = Dictionary(rule.podSites.map { ($0.cluster, $1) }) { $1 }
        return clusters.sorted { $0.key < $1.key }.compactMap { name, cluster in
            guard let lifetime = cluster.credentialLifetime else { return nil }
            let expiry =
                lifetime.end <= SystemClock.wall
                ? reasons.kubernetesCredentialExpired(name, lifetime.end)
                : reasons.kubernetesCredentialExpires(name, lifetime.end)
            return lifetime.needsRenewal(at: SystemClock.wall)
                ? .fail(.settings, expiry, fix: reasons.renewKubernetesCredential())
                : .ok(.settings, expiry.text)
        }
    }

    /// Checks the host's prerequisites for containers, if its rule allows them.
    private func checkContainers(under rule: HostRule) -> [CheckResult] {
        guard rule.allowsContainers else { return [] }
        let packages = Podman.missingPackages.joined(separator: " ")
        guard packages.isEmpty else {
            return [.fail(.settings, reasons.noPodman(), fix: "apt install \(packages)")]
        }
        let tables = SubordinateIDs.tables
        let names = rule.containerUsers(own: settings.host.taskUser ?? HostUser.own.name)
        return names.compactMap { name in
            guard let user = ifSuccessful({ try HostUser.named(name) }) else { return nil }
            guard user.userID != 0 else {
                return .warn(.settings, reasons.containersAsRoot(), fix: "task-user = rota-task")
            }
            guard let range = SubordinateIDs.missing(for: user, in: tables)
            else { return nil }
            let ids = "\(range.lowerBound)-\(range.upperBound)"
            let fix = "usermod --add-subuids \(ids) --add-subgids \(ids) \(user.name)"
            return .warn(.settings, reasons.noSubordinateIDs(user.name), fix: fix)
        }
    }

    private func checkRunner() async -> CheckResult {
        guard await runner.isReady, !health.conditions.isRunnerUnresponsive else {
            return .fail(.runner, reasons.runnerSilent(), fix: "journalctl -u rota-runner")
        }
        if let error = health.conditions.hostError {
            return .fail(.runner, reasons.cannotStart(error), fix: "journalctl -u rota-runner")
        }
        if let lag = await runner.mismatch {
            return lag.checkResult(at: settings.member.name, refusesRuns: await runner.refusesRuns)
        }
        guard FileStore.exists(settings.path(of: .outdated)) else {
            return .ok(.runner, "its runner is responding")
        }
        return .warn(.runner, reasons.runnerOutdated(), fix: reasons.drain(name))
    }

    private func text(at path: String) -> String? {
        ifAvailable { try TextFileDecoder.oneLine(FileStore.read(path)) }
    }

    private func checkCgroups() -> CheckResult {
        let fix = reasons.useUnits()
        if CheckResult.isInImage {
            return .ok(
                .cgroups,
                "the node is in a container, whose limits all its runs share; a job's own limits "
                    + "apply to each of its processes"
            )
        }
        guard let group = text(at: settings.path(of: .cgroup)) else {
            return .warn(.cgroups, reasons.noCgroups(), fix: fix)
        }
        guard text(at: group + "/cgroup.subtree_control")?.contains("memory") == true else {
            return .warn(.cgroups, reasons.noMemoryController(), fix: fix)
        }
        return .ok(.cgroups, "each run has a cgroup with its limits")
    }
}

extension HostRule.Gap {
    fileprivate func warning(about path: String, advice: Reason?) -> CheckResult {
        let (reason, fix) =
            switch self {
            case .noServeLine: (reasons.noServeLine(path), reasons.editFile(path))
            case .unserved(let tenant): (reasons.unserved(path, tenant), reasons.editFile(path))
            case .sharedUser(let user, let tenants):
                (
                    reasons.sharedUser(path, tenants[0], user, Array(tenants.dropFirst())),
                    reasons.isolateTenants(path)
                )
            case .sharedFolder(let folder, let tenants):
                (reasons.sharedFolder(folder, tenants), reasons.isolateTenants(path))
            case .readableKey(let user): (reasons.readableKey(user), reasons.separateTaskUser(path))
            }
        return .warn(.settings, reason, fix: advice ?? fix)
    }
}
