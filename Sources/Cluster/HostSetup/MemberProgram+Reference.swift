// Generates a daemon's reference page.

package import CommandTable

extension MemberProgram {
    /// The commands of `table`, which is this program's, in Markdown.
    package func referencePage(of table: CommandTable) -> String {
        table.referencePage(introduction: [
            "This page is generated from the program's command definitions. The daemon's options "
                + "can also be set in its [settings file](settings.md).",
            "Every command exits with 0 on success, 1 on failure, and 2 if its command line is "
                + "invalid. `doctor` exits with 1 if a check fails.",
        ])
    }
}
