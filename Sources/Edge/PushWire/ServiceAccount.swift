public import Base
public import Settings

/// The key file of a Google service account, with which the node gets access tokens for FCM.
public struct ServiceAccount: Sendable {
    /// What is wrong with the file, as words to put after its path. They quote nothing from it.
    public struct Failure: Error, Hashable, Sendable {
        public let text: String
    }

    let project: String
    let email: String
    let keyID: String?
    /// In the PEM format.
    public let privateKey: Bytes
    /// Where access tokens come from.
    public let tokenAddress: HookAddress
    /// `tokenAddress` exactly as the file spells it, for the claim `aud` in a request for a token.
    let audience: String

    public init(file: Bytes) throws(Failure) {
        let advice = "use the key file of a service account"
        guard let value = JSONValue(document: file) else {
            throw Failure(text: "is not JSON: \(advice)")
        }
        guard value["project_info"] == nil else {
            throw Failure(text: "is the google-services.json of an app: \(advice)")
        }
        func text(_ key: StaticString) throws(Failure) -> String {
            guard let text = value[key]?.string, !text.isEmpty else {
                throw Failure(text: "has no \"\(key)\": \(advice)")
            }
            return text
        }
        project = try text("project_id")
        email = try text("client_email")
        privateKey = Bytes(try text("private_key"))
        audience = try text("token_uri")
        keyID = value["private_key_id"]?.string
        guard
            project.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.:".contains($0)) }
            )
        else { throw Failure(text: "has a \"project_id\" that cannot be part of a path") }
        guard let address = HookAddress(audience) else {
            throw Failure(text: "has a \"token_uri\" that is no address")
        }
        tokenAddress = address
    }
}
