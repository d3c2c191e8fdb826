// Size limits for untrusted crontabs, since each job copies all the variables above its line.

package import CronEval
package import Vocabulary

extension CrontabPlan {
    /// The size limits for a crontab and the jobs generated from it.
    package struct Bounds: Sendable {
        let lines: Int
        /// The maximum estimated size of all generated jobs and line reports together.
        let bytes: Int
        let memberBytes: Int

        /// Creates limits; `memberBytes` is the size of the spec fields added to every job.
        package init(lines: Int, bytes: Int, memberBytes: Int) {
            self.lines = lines
            self.bytes = bytes
            self.memberBytes = memberBytes
        }
    }

    /// The fixed overhead per line, for a manifest's fields or the line's report.
    private static let bytesOfLine = 256

    /// Plans the import of `text`, or stops at the first line that takes it beyond `bounds`.
    ///
    /// - Throws: A refusal that names that line.
    /// - Complexity: O(bytes of `text` + the bound in bytes).
    package init(
        reading text: String,
        layout: CrontabFile.Layout,
        _ options: CrontabOptions,
        zones: ZoneCatalog,
        within bounds: Bounds
    ) throws(Problem) {
        // A trailing newline does not begin another line.
        guard text.utf8.dropLast().count(where: { $0 == 0x0A }) < bounds.lines else {
            throw Problems.crontabs.crontabTooLong(bounds.lines).at("#/text")
        }
        let requestedTexts: [String?] = [options.prefix, options.zone, options.user]
        let requested = requestedTexts.bytes + bounds.memberBytes
        var budget = ByteBudget(bounds.bytes)
        var excess: Int?
        let file: CrontabFile
        do throws(TextFileError) {
            file = try CrontabFile(reading: text.utf8, layout: layout) { line in
                var bytes = Self.bytesOfLine + line.text.utf8.count
                if case .entry(let entry) = line.content {
                    bytes += entry.inheritedBytes + requested
                }
                if !budget.spend(bytes) { excess = line.number }
                return excess == nil
            }
        } catch {
            throw .field("text", .relaying("\(error)"))
        }
        if let excess {
            let size = SizeText.format(bounds.bytes)
            throw Problems.crontabs.crontabTooLarge(excess, size).at("#/text")
        }
        self.init(file, options, zones: zones)
    }
}

extension CrontabEntry {
    /// The overhead of one variable, beyond its name and value.
    private static let bytesOfVariable = 32

    /// The approximate number of bytes that the job inherits from the lines above it.
    fileprivate var inheritedBytes: Int {
        let variables = settings.environment.reduce(0) { sum, variable in
            sum + variable.key.utf8.count + variable.value.utf8.count + Self.bytesOfVariable
        }
        let texts: [String?] = [
            description, settings.shell, settings.zone, settings.directory, settings.mailTo,
        ]
        return variables + texts.bytes + settings.mailboxes.reduce(0) { $0 + $1.utf8.count }
    }
}

extension [String?] {
    fileprivate var bytes: Int { reduce(0) { $0 + ($1?.utf8.count ?? 0) } }
}
