// `/jobgroup` of the XXL-JOB scheduler's API, where a numbered group is one app's executors.

internal import HTTPService
internal import Imports
internal import Operations
internal import Vocabulary

extension XXLJobForms {
    /// The group number of each app, assigning and storing one for apps that have none yet.
    ///
    /// An app with imported jobs gets the number that it had in XXL-JOB, if possible.
    func groups() async throws -> [String: Int] {
        let imported = jobs.map { entry in
            let labels = entry.job.spec.labels
            let numbers = labels.compactMap { Int($0.trimmingPrefix(XXLJob.groupLabel)) }
            return (entry.task.app, numbers.first)
        }
        let registered = try await member.registry.executors(in: caller.tenant).map(\.app)
        let saved = try await member.registry.groups(in: caller.tenant).map(\.key)
        let wanted = Dictionary(imported + (registered + saved).map { ($0, nil) }) { $0 ?? $1 }
        return try await member.registry.numbers(of: wanted, in: caller.tenant)
    }

    func respondForGroups() async throws -> HTTPResponse {
        let rows = try await rows()
        func named(_ id: String) throws -> (app: String, view: Value) {
            guard let row = rows.first(where: { $0.view.count("id") == Int(id) }) else {
                throw Problem.field("id", Problems.compat.noSuchGroup())
            }
            return row
        }
        let app = ForeignName.app(form.text("appname"))
        switch call.path[1] {
        case "pageList":
            let found = rows.filter {
                // `app` is the form's name in normalized form, so if it is equal, the name matches.
                matchesText($0.view, $0.app == app ? ["title"] : ["appname", "title"])
            }
            return page(found.map(\.view), filters: ["appname", "title"])
        case "loadById": return reply(try named(form.text("id")).view, reading: ["id"])
        case "save", "insert":
            try await saveGroup(of: app)
            _ = try await groups()  // This assigns the new group its number.
        case "update":
            guard try named(form.text("id")).app == app else {
                throw Problem.field("appname", Problems.compat.groupRenamed())
            }
            try await saveGroup(of: app)
        case "remove", "delete":
            let apps = try ids.map(named).map(\.app)
            if let used = jobs.map(\.task.app).first(where: apps.contains) {
                throw Problems.compat.groupHasJobs(used)
            }
            for app in apps { try await member.registry.save(nil, of: app, as: caller) }
        default: throw call.unknownCall
        }
        let known = ["id", "ids[]", "appname", "title", "addressType"]
        return reply(reading: known + (hasManualAddresses ? ["addressList"] : []))
    }

    private var hasManualAddresses: Bool { (Int(form.text("addressType")) ?? 0) != 0 }

    private func saveGroup(of app: String) async throws {
        var group = ExecutorGroup()
        group.name = form.text("appname")
        group.title = form.text("title")
        try caller.require(.editJob)
        guard AppName.isValid(app), group.name.utf8.count <= XXLJobEndpoint.textBytes else {
            throw Problem.field("appname", Problems.compat.appNameNeeded(AppName.form))
        }
        guard group.title.utf8.count <= XXLJobEndpoint.textBytes else {
            throw Problem.field("title", Problems.compat.accessTokenTooLong())
        }
        if hasManualAddresses {
            let list = form.text("addressList")
            let written = list.split(separator: ",", omittingEmptySubsequences: false)
            group.addresses = Set(written.map { String($0.trimmed) }).sorted()
            for address in group.addresses {
                try XXLJobEndpoint.check(address, in: "addressList")
                // Reject credentials in the address, because every reader could see them.
                guard ForeignURL(address).userInfo == nil else {
                    throw Problem.field("addressList", Problems.compat.executorAddressInvalid())
                }
            }
        }
        try await member.registry.save(group, of: app, as: caller)
    }

    /// Every group in XXL-JOB's format, sorted by number.
    private func rows() async throws -> [(app: String, view: Value)] {
        let executors = try await member.registry.executors(in: caller.tenant)
        let saved = try await member.registry.groups(in: caller.tenant)
        return try await groups().sorted { $0.value < $1.value }.map { app, number in
            let addresses = executors.filter { $0.app == app }.map(\.address)
            let group = saved[app] ?? ExecutorGroup()
            let view: Value = [
                "id": .of(number), "appname": .string(saved[app]?.name ?? app),
                "title": .string(group.title.isEmpty ? app : group.title),
                "addressType": group.addresses.isEmpty ? 0 : 1,
                "addressList": .string(addresses.joined(separator: ",")),
                "registryList": .of(addresses),
            ]
            return (app, view)
        }
    }
}
