public import Base

/// Bundles a script or style sheet with the files that it imports, its **parts**, so that a browser
/// needs one request.
///
/// A part replaces the first line that imports it, and loses its `export` keywords. So an import
/// must stand on one line and rename nothing, and the top-level names of all parts must differ.
/// Imports of files that are not parts stay. A part that is named by `export * from` keeps its
/// exports.
public struct PageJoiner: Sendable {
    /// By file name, without folders.
    private let parts: [String: [UInt8]]

    public init(parts: [String: [UInt8]]) {
        self.parts = parts
    }

    public func join(_ file: [UInt8]) -> Bytes {
        var included: Set<String> = []
        return Bytes(expand(Self.lines(of: file), included: &included).joined(separator: "\n"))
    }

    /// Bundles `file` with this joiner's parts, and each of `additions` with `additionParts`.
    ///
    /// An addition is a script that the browser loads later. Its parts may import parts of `file`,
    /// which must not be copied into it. So `file` exports those names, and the addition imports
    /// them from `path`.
    public func join(
        _ file: [UInt8], at path: String, additions: [[UInt8]], additionParts: [String: [UInt8]]
    ) -> (file: Bytes, additions: [Bytes]) {
        let imports = additionParts.values.flatMap(Self.lines).filter { line in
            Self.importedName(in: line).flatMap { parts[$0] } != nil
        }
        let names = Set(imports.flatMap(Self.bindings)).sorted().joined(separator: ", ")
        // The parts of `file` count as empty here, so the lines that import them just vanish.
        let rest = PageJoiner(parts: additionParts.merging(parts.mapValues { _ in [] }) { $1 })
        let head = Array("import { \(names) } from \"\(path)\";\n".utf8)
        return (join(file + "export { \(names) };\n".utf8), additions.map { rest.join(head + $0) })
    }

    private func expand(_ lines: [String], included: inout Set<String>) -> [String] {
        lines.flatMap { line -> [String] in
            guard let name = Self.importedName(in: line), let part = parts[name] else {
                return [line]
            }
            guard included.insert(name).inserted else { return [] }
            let keyword = "export "
            // The line is `export * from`, so the part keeps its exports.
            if line.hasPrefix(keyword) { return expand(Self.lines(of: part), included: &included) }
            let unexported = Self.lines(of: part).map {
                $0.hasPrefix(keyword) ? String($0.dropFirst(keyword.count)) : $0
            }
            return expand(unexported, included: &included)
        }
    }

    private static func lines(of file: [UInt8]) -> [String] {
        file.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    /// The names between the braces of an import.
    private static func bindings(in line: String) -> [String] {
        let list = line.drop { $0 != "{" }.dropFirst().prefix { $0 != "}" }
        return list.split { $0 == "," || $0 == " " }.map(String.init)
    }

    private static func importedName(in line: String) -> String? {
        guard line.hasPrefix("import ") || line.hasPrefix("@import ") || line.hasPrefix("export * ")
        else { return nil }
        let path = line.split(separator: "\"").dropFirst().first
        return path?.split(separator: "/").last.map(String.init)
    }
}
