public import Base

/// Checks signatures in the compact form of RFC 7515. HS256 is the only algorithm.
public struct AssertionVerifier: Sendable {
    private static let textBytesMaximum = 8 << 10

    private let keys: [(id: Bytes, code: HMAC)]

    /// - Parameter keys: by the `kid` that selects each.
    public init(keys: SortedMap<String, Bytes> = SortedMap()) {
        self.keys = keys.map { (Bytes($0.key), HMAC(key: $0.value)) }
    }

    /// Returns the payload, which is not parsed before its signature is verified.
    public func claims(of text: String) throws(AssertionFailure) -> JSONObject {
        guard text.utf8.count <= Self.textBytesMaximum else {
            throw .invalid("must have \(Self.textBytesMaximum) bytes at most")
        }
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, let signature = Base64URL.decode(parts[2]) else {
            throw .invalid("must be three parts in base64url with dots between them")
        }
        let header = try Self.object(parts[0], named: "header")
        guard header["alg"]?.bytes?.equals("HS256") == true else {
            throw .invalid("alg must be HS256")
        }
        // RFC 7515 §4.1.11: no extension is understood.
        guard header["crit"] == nil else { throw .invalid("crit is not supported") }
        let signed = Bytes(String(text[..<parts[1].endIndex]))
        guard let key = key(named: header["kid"]),
            ConstantTime.equal(key.code(for: signed), signature)
        else { throw .forged }
        return try Self.object(parts[1], named: "payload")
    }

    /// `kid` may be left out while there is only one key.
    private func key(named id: JSONValue?) -> HMAC? {
        guard let id else { return keys.count == 1 ? keys[0].code : nil }
        return keys.first { $0.id == id.bytes }?.code
    }

    private static func object(
        _ part: Substring, named name: String
    ) throws(AssertionFailure) -> JSONObject {
        let failure = AssertionFailure.invalid("the \(name) must be a JSON object in base64url")
        let value: JSONValue
        do throws(JSONFailure) {
            value = try JSONValue.parse(Base64URL.decode(part) ?? Bytes())
        } catch {
            throw failure
        }
        guard let object = value.object else { throw failure }
        return object
    }
}
