public import Base

/// The parts of a JSON Web Token in the compact form of RFC 7515. Nothing in it is verified.
public struct SignedClaims: Sendable {
    public let header: JSONObject
    /// What the signature covers.
    public let signed: Bytes
    public let signature: Bytes
    private let payload: Substring

    public init(_ text: String, from signer: Assertion.Signer = .app) throws(AssertionFailure) {
        guard text.utf8.count <= signer.textBytesMaximum else {
            throw .invalid("must have \(signer.textBytesMaximum) bytes at most")
        }
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, let signature = Base64URL.decode(parts[2]) else {
            throw .invalid("must be three parts in base64url with dots between them")
        }
        header = try Self.object(parts[0], named: "header")
        // RFC 7515 §4.1.11: no extension is understood.
        guard header["crit"] == nil else { throw .invalid("crit is not supported") }
        signed = Bytes(String(text[..<parts[1].endIndex]))
        self.signature = signature
        payload = parts[1]
    }

    /// Empty if the header names none.
    public var algorithm: String { header["alg"]?.string ?? "" }

    public func claims() throws(AssertionFailure) -> JSONObject {
        try Self.object(payload, named: "payload")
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
