/// Joins paths as text, without accessing files.
enum Path {
    /// Resolves `path` from `folder` if it is relative, and removes `.`, `..` and double slashes.
    static func join(_ folder: String, _ path: String) -> String {
        var parts: [Substring] = []
        for part in (path.hasPrefix("/") ? path : folder + "/" + path).split(separator: "/") {
            switch part {
            case ".": continue
            case "..": _ = parts.popLast()
            default: parts.append(part)
            }
        }
        return "/" + parts.joined(separator: "/")
    }

    /// The directory that contains `path`.
    static func folder(of path: String) -> String { join(path, "..") }
}
