// Validates imported jobs locally, as a master would.

package import CronEval
internal import Manifests
internal import Vocabulary

extension ImportedJob {
    /// Parses the spec as `rota apply` does, and refuses each source field that caused an error.
    ///
    /// It also removes fields that would only produce a warning.
    package mutating func check(_ zones: ZoneCatalog) {
        guard refusal == nil else { return }
        if !ObjectKey.isValid(name: name) {
            fields["name"] = .refused("\(name.quoted) is not a valid job name")
        }
        do throws(FieldErrors) {
            let unused = try JobDocument.decodeSpec(spec, zones: zones).fieldsWithoutEffect
            let reason = "the setting has no effect, given the job's task and how it starts"
            drop(unused, because: reason)
        } catch {
            for fieldError in error.errors {
                let steps = fieldError.pointer.split(separator: "/").dropFirst(2)  // Drop `#/spec`.
                refuse(sourceOf: steps.joined(separator: "."), fieldError.detail)
            }
        }
        for header in CredentialHeader.plaintextHeaders(in: spec) {
            refuse(
                sourceOf: "http.headers",
                """
                anyone who can read the job would see \(header.name); remove it, and add \
                credentials later
                """
            )
        }
    }

    /// Removes schedules that never fire, such as 30 February, which is used to mean "manual only".
    mutating func dropSchedulesNeverDue() {
        let all = spec.texts("schedule")
        let due = all.filter { text in
            let body = text.split(separator: " ").drop { $0.contains("TZ=") }.joined(separator: " ")
            let schedule = ifValid {
                try Schedule(parsing: body, in: ZoneCatalog { _ in nil }, seed: "0")
            }
            return schedule?.neverFires != true
        }
        guard due.count < all.count else { return }
        spec = spec.with(["schedule": .of(due)])
        guard due.isEmpty else { return }
        dropSchedule(because: "it is never due, so the job has no schedule")
    }

    /// Removes the schedule and the fields that depend on it.
    mutating func dropSchedule(because reason: String) {
        let names: Set = ["schedule", SpecPath.firstDay, SpecPath.lastDay, SpecPath.cooldown]
        drop(names, because: reason)
    }

    private mutating func drop(_ names: Set<String>, because reason: String) {
        spec = .object((spec.object ?? [:]).filter { !names.contains($0.key) })
        dropped.formUnion(names)
        for case (let path, .imported(let target)) in fields where names.contains(target) {
            fields[path] = .ignored(reason)
        }
    }

    /// Refuses the source field of `target`, or `target` itself if it has no single source.
    private mutating func refuse(sourceOf target: String, _ reason: String) {
        let steps = target.split(separator: ".")
        // Find the fields imported as `target`, or else as its nearest parent that has any.
        let sources =
            steps.indices.reversed().map { last in
                fields.filter { $1 == .imported(steps[...last].joined(separator: ".")) }.keys
                    .sorted()
            }.first { !$0.isEmpty } ?? []
        fields[sources.count == 1 ? sources[0] : target] = .refused(reason)
    }
}

extension [ImportedJob] {
    /// Validates each job, and refuses duplicate names and children that would never start.
    mutating func check(_ zones: ZoneCatalog) {
        var names: Set<String> = []
        for index in indices {
            self[index].check(zones)
            guard self[index].refusal == nil, !names.insert(self[index].name).inserted else {
                continue
            }
            self[index].fields["name"] = .refused("\(self[index].name.quoted) appears twice")
        }
        refuseOrphans()
    }

    /// Refuses the jobs that depend on a refused job or on a cycle.
    package mutating func refuseOrphans() {
        let names = filter { $0.refusal == nil }.map(\.name)
        let order = parentsFirst
        for index in Set(indices).subtracting(order) {
            self[index].fields["after"] = .refused("its upstream jobs form a cycle")
        }
        var refused = Set(map(\.name)).subtracting(names)
        for index in order
        where self[index].refusal == nil && self[index].parent.map(refused.contains) == true {
            self[index].fields["after"] = .refused("the job that it runs after cannot be imported")
            refused.insert(self[index].name)
        }
    }
}
