/// The running program, installed or in the folder that `packaging/dist` makes.
///
/// That folder brings its own loader. `bin/NAME` starts `lib/NAME`, a copy of the loader, which
/// loads `libexec/NAME`. The libraries are named on the loader's command line, so that no task
/// inherits them.
package enum OwnProgram {
    /// The path that executes this same program, even after its file has been replaced.
    package static let path = "/proc/self/exe"

    /// The `packaging/dist` folder that the program runs from, or `nil` for any other installation.
    package static var folder: String? { location?.folder }

    /// The build as `ARCHITECTURE.DIGEST`; `nil` unless the tar file's installer has placed it.
    ///
    /// The installer puts it into the folder's name, after the version and a `+`.
    package static var build: String? {
        folder?.split(separator: "/").last?.split(separator: "+").dropFirst().last.map(String.init)
    }

    /// The loader arguments that must precede the program's own when ``path`` is executed.
    package static var leadingArguments: [String] {
        location.map { ["--library-path", "$ORIGIN/../lib", "\($0.folder)/libexec/\($0.name)"] }
            ?? []
    }

    /// Whether another release or build has been installed in its place.
    package static var isReplaced: Bool {
        guard FileStore.realPath(path) != nil else { return true }  // Its file has been deleted.
        guard let folder, let current = FileStore.realPath(folder + "/../current") else {
            return false
        }
        return current != folder
    }

    /// The path of Rota's program called `name`, if that was installed with this one.
    package static func sibling(_ name: String) -> String? {
        let programs = folder.map { $0 + "/bin" } ?? FileStore.realPath(path).map(parent)
        return programs.map { "\($0)/\(name)" }.flatMap { FileStore.exists($0) ? $0 : nil }
    }

    private static let location: (folder: String, name: String)? = {
        guard let file = FileStore.realPath(path), parent(of: file).hasSuffix("/lib") else {
            return nil
        }
        let folder = parent(of: parent(of: file))
        let name = String(file.split(separator: "/").last ?? "")
        return FileStore.exists("\(folder)/libexec/\(name)") ? (folder, name) : nil
    }()

    private static func parent(of path: String) -> String {
        String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    }
}
