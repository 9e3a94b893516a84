/// The server of a bucket and the keys for it, from the variables that other S3 clients read.
///
/// Nothing else is asked: no file in the home directory, and no metadata service.
struct BucketEnvironment {
    /// Session tokens are the longest values, with a few KiB.
    private static let valueBytesMaximum = 16 << 10

    /// Without a slash at its end.
    let endpoint: String
    let region: String
    let keyID: String
    let secretKey: String
    let sessionToken: String?

    init() throws(ControlFailure) {
        var endpoint = try Self.required(
            "AWS_ENDPOINT_URL", "the bucket's server, such as https://s3.eu-central-1.amazonaws.com"
        )
        while endpoint.hasSuffix("/") { endpoint.removeLast() }
        let scheme = ["http://", "https://"].first(where: endpoint.hasPrefix)
        let rest = scheme.map { endpoint.dropFirst($0.count) } ?? ""
        guard !rest.isEmpty, !rest.contains(where: "/@?#".contains) else {
            throw .usage("AWS_ENDPOINT_URL must be http:// or https://, a host and at most a port")
        }
        self.endpoint = endpoint
        region = try Self.value("AWS_REGION") ?? "us-east-1"
        guard region.count <= 64,
            region.allSatisfy({ $0.isLetter || $0.isNumber || "_-".contains($0) })
        else { throw .usage("AWS_REGION must be the name of a region, such as eu-central-1") }
        keyID = try Self.required("AWS_ACCESS_KEY_ID", "the access key for the bucket")
        secretKey = try Self.required("AWS_SECRET_ACCESS_KEY", "the secret of the access key")
        sessionToken = try Self.value("AWS_SESSION_TOKEN")
    }

    private static func required(_ name: String, _ what: String) throws(ControlFailure) -> String {
        guard let value = try value(name) else { throw .usage("set \(name) to \(what)") }
        return value
    }

    /// Nil if it is missing or blank. Values from files may have a byte-order mark and a line end.
    private static func value(_ name: String) throws(ControlFailure) -> String? {
        guard let text = GlobalOptions.variable(name) else { return nil }
        var value = text.unicodeScalars.drop { $0 <= " " || $0 == "\u{FEFF}" }
        while let last = value.last, last <= " " { value = value.dropLast() }
        guard value.count <= valueBytesMaximum, value.allSatisfy({ $0 > " " && $0 <= "~" }) else {
            throw .usage("\(name) must be one word of ASCII, with at most 16 KiB")
        }
        return value.isEmpty ? nil : String(value)
    }
}
