public import Base

/// Fingerprints of the keys in one of a node's secrets. They show whether two nodes accept each
/// other's signatures, and reveal nothing else.
public struct SecretPrints: AdminShape {
    /// The name of its file, such as `tokens`.
    public var name: String
    /// The fingerprint of the key with which the node signs.
    public var signs: String
    /// The fingerprints of all keys that the node accepts. During a rotation there are two.
    public var accepts: [String]

    public init(name: String, signs: String, accepts: [String]) {
        self.name = name
        self.signs = signs
        self.accepts = accepts
    }

    /// Whether each of two nodes accepts what the other signs.
    func fits(_ other: SecretPrints) -> Bool {
        accepts.contains(other.signs) && other.accepts.contains(signs)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("signs", signs)
        json.member("accepts", texts: accepts)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "secret")
        name = try fields.text("name")
        signs = try fields.text("signs")
        accepts = try fields.textsIfAny("accepts")
    }
}
