public import Base

/// The `data` of a chat or a user: a JSON object that an app's server writes.
///
/// The gateway parses and encodes the object once. Replicas only cut that text into its top-level
/// fields, so their state does not depend on how a toolchain reads and prints numbers.
public struct AppData: Hashable, Sendable {
    public static let bytesMaximum = 1_024
    /// A change may be longer than its result, because it also names the fields that it removes.
    public static let changeBytesMaximum = 4 << 10
    /// The error message if a change, or the result of merging it, is too long. Callers put the
    /// field's name, `data`, in front of it.
    public static let rule =
        "must have \(bytesMaximum) bytes at most, together with the fields that stay"
    public static let empty = AppData(JSONObject())

    /// The object without white space.
    public let json: Bytes

    public init(_ object: JSONObject) { json = JSONValue.object(object).encoded() }

    /// - Parameter json: the `json` of an earlier value.
    public init(json: Bytes) { self.json = json }

    public var isEmpty: Bool { json.count <= "{}".utf8.count }

    /// Whether this change is short enough for a chat or a user that has no fields yet.
    public var fits: Bool { Self.empty.merging(self) != nil }

    /// Returns this object with the top-level fields of `change`, where `null` removes a field.
    /// Returns nil if the change or the result is too long.
    public func merging(_ change: AppData) -> AppData? {
        guard change.json.count <= Self.changeBytesMaximum else { return nil }
        var merged = fields
        for field in change.fields {
            if let place = merged.firstIndex(where: { $0.name == field.name }) {
                merged[place] = field
            } else {
                merged.append(field)
            }
        }
        let kept = merged.filter { !$0.value.equals("null") }
            .map { $0.name.array + ":".utf8 + $0.value.array }
        let json = Bytes(Array("{".utf8) + kept.joined(separator: ",".utf8) + "}".utf8)
        return json.count <= Self.bytesMaximum ? AppData(json: json) : nil
    }

    /// The encoded names and values. Bytes that are no JSON object give wrong fields, but no trap.
    private var fields: [(name: Bytes, value: Bytes)] {
        var found: [(name: Bytes, value: Bytes)] = []
        var (start, colon, depth) = (1, 0, 0)
        var (isInString, isEscaped) = (false, false)
        for offset in 0..<json.count {
            let character = Unicode.Scalar(json[offset])
            if isInString {
                isInString = isEscaped || character != "\""
                isEscaped = !isEscaped && character == "\\"
                continue
            }
            if depth == 1, character == "," || character == "}", colon >= start {
                found.append((json.slice(start..<colon), json.slice(colon + 1..<offset)))
                start = offset + 1
            }
            switch character {
            case "\"": isInString = true
            case "{", "[": depth += 1
            case "}", "]": depth -= 1
            case ":" where depth == 1: colon = offset
            default: break
            }
        }
        return found
    }
}

extension AppData: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.writeCounted(json) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        json = try reader.readCounted().detached()
    }
}
