public import Base

/// Joins a script or style sheet with the files that it imports, so that it needs one request.
///
/// A part takes the place of the first line that imports it, and loses its `export` keywords. So
/// an import must stand on one line and rename nothing, and the top-level names of all parts must
/// differ. Imports of other files stay.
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

    private func expand(_ lines: [String], included: inout Set<String>) -> [String] {
        lines.flatMap { line -> [String] in
            guard let name = Self.importedName(in: line), let part = parts[name] else {
                return [line]
            }
            guard included.insert(name).inserted else { return [] }
            let keyword = "export "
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

    private static func importedName(in line: String) -> String? {
        guard line.hasPrefix("import ") || line.hasPrefix("@import ") else { return nil }
        let path = line.split(separator: "\"").dropFirst().first
        return path?.split(separator: "/").last.map(String.init)
    }
}
