// Generates a daemon's reference page.

package import CommandTable

extension MemberProgram {
    /// The commands of `table`, which is this program's, in Markdown.
    package func referencePage(of table: CommandTable) -> String {
        table.referencePage(introduction: [
            "This page is generated from the table by which the program reads its command line. "
                + "The daemon's options may also stand in its [file of settings](settings.md).",
            "Every command exits with 0 if it is done, 1 if it has failed, and 2 if its command "
                + "line is wrong. `doctor` exits with 1 if a check fails.",
        ])
    }
}
