import Base

/// A folder of this module's web files. The build plugin `EmbedFiles` compiles them into the
/// program, as the generated dictionary `embeddedTexts`.
struct EmbeddedFolder {
    /// By their paths below the folder.
    let files: [String: [UInt8]]

    init(_ path: String) {
        files = embeddedTexts.reduce(into: [:]) { files, file in
            guard file.key.hasPrefix(path + "/") else { return }
            files[String(file.key.dropFirst(path.count + 1))] = Array(file.value.utf8)
        }
    }

    subscript(name: String) -> [UInt8] {
        guard let file = files[name] else { unreachable("\(name) is not compiled in") }
        return file
    }
}
