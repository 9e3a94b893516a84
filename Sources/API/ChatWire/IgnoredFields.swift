public import Base

/// The names of a request's fields that have not taken effect, each once.
///
/// Clients choose these names, and they go into a header. So their characters, length and number
/// are bounded: proxies turn an answer with a head of over 4 KiB into an error.
public struct IgnoredFields: Hashable, Sendable {
    public static let header = "Rookery-Ignored"
    private static let namesMaximum = 40
    private static let nameBytesMaximum = 64

    /// The names. If there are more than `namesMaximum`, the list ends with `...` in place of the
    /// rest.
    public private(set) var names: [String] = []

    public init() {}

    public var headerValue: String { names.joined(separator: ", ") }

    public mutating func add(_ fields: [String]) {
        for field in fields { add(Bytes(field), below: "") }
    }

    /// - Parameter path: the path of the object that has this key, such as `status.`.
    public mutating func add(_ key: Bytes, below path: String) {
        guard names.count <= Self.namesMaximum else { return }
        let bytes = (Array(path.utf8) + key.array).prefix(Self.nameBytesMaximum)
        let safe = String(bytes.map(Self.safeCharacter))
        let name = safe.isEmpty ? "?" : safe
        guard !names.contains(name) else { return }
        names.append(names.count < Self.namesMaximum ? name : "...")
    }

    /// Returns the JSON object of an answer with the further member `ignored`, which has these
    /// names.
    ///
    /// - Parameter object: an encoded object without white space, or no bytes.
    public func added(to object: Bytes) -> Bytes {
        var json = JSONWriter()
        json.beginObject()
        json.members("ignored", names)
        json.endObject()
        guard object.count > "{}".utf8.count else { return json.take() }
        return Bytes(object.array.dropLast() + [UInt8(ascii: ",")] + json.take().array.dropFirst())
    }

    private static func safeCharacter(for byte: UInt8) -> Character {
        let scalar = Unicode.Scalar(byte)
        return switch scalar {
        case "a"..."z", "A"..."Z", "0"..."9", "_", "-", ".": Character(scalar)
        default: "?"
        }
    }
}
