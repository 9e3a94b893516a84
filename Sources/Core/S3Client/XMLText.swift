/// A minimal XML reader for the answers of S3. It finds elements by their names, and their texts.
///
/// It simply searches for tags. That is safe, because XML escapes each `<` within a text.
struct XMLText {
    private static let entities = [
        "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'", "#34": "\"", "#39": "'",
    ]

    private let bytes: ArraySlice<UInt8>

    init(_ bytes: [UInt8]) { self.bytes = bytes[...] }

    private init(part: ArraySlice<UInt8>) { bytes = part }

    /// The contents of all complete elements with this name, at any depth.
    func all(_ name: String) -> [XMLText] {
        let (opening, closing) = (Array("<\(name)".utf8), Array("</\(name)>".utf8))
        var (rest, found) = (bytes, [XMLText]())
        while let start = Self.find(opening, in: rest) {
            rest = rest[(start + opening.count)...]
            // Skip an element whose name only begins with `name`.
            guard let next = rest.first, next == UInt8(ascii: ">") || next <= 0x20 else { continue }
            guard let tagEnd = rest.firstIndex(of: UInt8(ascii: ">")),
                let end = Self.find(closing, in: rest[tagEnd...])
            else { break }
            found.append(XMLText(part: rest[(tagEnd + 1)..<end]))
            rest = rest[(end + closing.count)...]
        }
        return found
    }

    /// The text of the first element with this name. Rare entities stay as they are.
    subscript(name: String) -> String? {
        guard let element = all(name).first else { return nil }
        let pieces = element.bytes.split(
            separator: UInt8(ascii: "&"), omittingEmptySubsequences: false
        ).map { String(decoding: $0, as: UTF8.self) }
        return pieces.dropFirst().reduce(into: pieces[0]) { text, piece in
            let entity = String(piece.prefix { $0 != ";" })
            text +=
                Self.entities[entity].map { $0 + piece.dropFirst(entity.count + 1) } ?? "&\(piece)"
        }
    }

    private static func find(_ tag: [UInt8], in bytes: ArraySlice<UInt8>) -> Int? {
        bytes.indices.first { bytes[$0] == tag[0] && bytes[$0...].starts(with: tag) }
    }
}
