internal import CConsole
internal import Platform
internal import Sealing
internal import Vocabulary

/// The scripts and styles of the folder `console`, embedded in the program.
struct ConsoleFiles: Sendable {
    /// The script that the page starts.
    static let entry = "views/main.js"

    private static let builtIn = {
        // The data alternates paths and contents as C strings, and ends with an empty path.
        var position = unsafe cconsole_files()
        func next() -> String {
            let text = unsafe String(cString: position)
            unsafe position += text.utf8.count + 1
            return text
        }
        var contents: [String: [UInt8]] = [:]
        while case let path = next(), !path.isEmpty { contents[path] = Array(next().utf8) }
        return Self(contents)
    }()
    /// A folder that overrides the embedded files, so that developers see changes without a build.
    private static let folder = ProcessVariables.value(of: .consoleFolder)

    /// The files' bytes, keyed by paths such as `views/jobs.js`.
    let contents: [String: [UInt8]]
    /// A hash of all files, so that browsers can cache URLs that contain it forever.
    let version: String

    private init(_ contents: [String: [UInt8]]) {
        self.contents = contents
        let all = contents.sorted { $0.key < $1.key }.flatMap(\.value)
        version = String(Hashing.digest(all).description.prefix(12))
    }

    /// The styles, ``entry`` and its static imports; views load the rest on demand.
    var preloadPaths: [String] {
        var needed = Set(contents.keys.filter { !$0.hasSuffix(".js") })
        var rest = [Self.entry]
        while let path = rest.popLast() {
            if needed.insert(path).inserted { rest += imports(of: path) }
        }
        return needed.sorted()
    }

    /// The paths that a script imports, from lines that end in a quoted relative `.js` path.
    private func imports(of path: String) -> [String] {
        let folder = path.prefix { $0 != "/" }
        return (contents[path] ?? []).split(separator: UInt8(ascii: "\n")).compactMap { bytes in
            let line = String(decoding: bytes, as: UTF8.self)
            guard line.hasSuffix(".js';"), let target = line.split(separator: "'").dropLast().last
            else { return nil }
            return String(
                target.hasPrefix("../") ? target.dropFirst(3) : folder + target.dropFirst()
            )
        }
    }

    static var current: Self {
        guard let folder else { return builtIn }
        var contents = builtIn.contents
        for (path, embedded) in contents {
            let file = ifAvailable { try FileStore.read("\(folder)/\(path)", limit: 1 << 20) }
            contents[path] = file ?? embedded
        }
        return Self(contents)
    }
}
