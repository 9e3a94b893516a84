/// The server of a bucket and the credentials for it, from the variables that other S3 clients
/// read.
///
/// Nothing else is asked: no file in the home directory, and no metadata service.
public struct BucketEnvironment: Sendable {
    enum Credentials: Sendable {
        case key(RequestSigner)
        case role(WebIdentity)
    }

    /// In `AWS_ENDPOINT_URL`, this stands for the bucket's name, for servers that want it in the
    /// host name.
    private static let bucketMarker = "{bucket}"

    private(set) var bucket: String
    private(set) var server: ServerAddress
    let credentials: Credentials
    /// The two names in `ROOKERY_RENAMED_BUCKET`. An operator sets it after copying the bucket
    /// under another name, because the bucket's address that the cluster has stored keeps the old
    /// name.
    private let renaming: (old: String, new: String)?
    /// The server's URL before and after the bucket's name; nil unless the host names the bucket.
    private let hostPattern: (start: Substring, end: Substring)?

    /// `/BUCKET`, or nothing if the host names the bucket.
    var bucketPath: String { hostPattern == nil ? "/\(bucket)" : "" }

    /// The server that exchanges an identity token for the temporary key of an IAM role; nil with a
    /// fixed access key.
    public var tokenService: String? {
        if case .role(let identity) = credentials { identity.service.url } else { nil }
    }

    /// - Parameter lookUp: gives the value of a variable.
    public init(bucket: String, _ lookUp: @escaping (String) -> String?) throws(BucketFailure) {
        let variables = Variables(lookUp: lookUp)
        let endpoint = try variables.required(
            "AWS_ENDPOINT_URL", "the bucket's server, such as https://s3.eu-central-1.amazonaws.com"
        )
        let start = endpoint.prefix { $0 != "{" }
        let rest = endpoint.dropFirst(start.count)
        let isInHost = rest.hasPrefix(Self.bucketMarker)
        hostPattern = isInHost ? (start, rest.dropFirst(Self.bucketMarker.count)) : nil
        let url = hostPattern.map { "\($0.start)\(bucket)\($0.end)" } ?? endpoint
        self.bucket = bucket
        server = try ServerAddress(url, from: "AWS_ENDPOINT_URL")
        credentials = try Self.credentials(in: variables, for: server)
        renaming = try Self.renaming(in: variables)
    }

    /// The name that `bucket` has on the server now: the new one if it was renamed.
    func presentName(of bucket: String) -> String {
        renaming.flatMap { $0.old == bucket ? $0.new : nil } ?? bucket
    }

    /// The same service and credentials for another bucket.
    func with(bucket: String) throws(BucketFailure) -> BucketEnvironment {
        var other = self
        other.bucket = bucket
        if let (start, end) = hostPattern {
            other.server = try ServerAddress("\(start)\(bucket)\(end)", from: "AWS_ENDPOINT_URL")
        }
        return other
    }

    private static func credentials(
        in variables: Variables, for server: ServerAddress
    ) throws(BucketFailure) -> Credentials {
        let region = try region(in: variables)
        if try variables.value("AWS_ACCESS_KEY_ID") == nil,
            let file = variables.lookUp("AWS_WEB_IDENTITY_TOKEN_FILE")
        {
            return .role(try WebIdentity(tokenFile: file, variables, region: region, for: server))
        }
        return .key(
            RequestSigner(
                keyID: try variables.required(
                    "AWS_ACCESS_KEY_ID",
                    "the access key for the bucket, or AWS_WEB_IDENTITY_TOKEN_FILE for a role"),
                secret: try variables.required(
                    "AWS_SECRET_ACCESS_KEY", "the secret of the access key"),
                sessionToken: try variables.value("AWS_SESSION_TOKEN"), region: region))
    }

    private static func renaming(in variables: Variables) throws(BucketFailure)
        -> (old: String, new: String)?
    {
        let variable = "ROOKERY_RENAMED_BUCKET"
        guard let names = try variables.value(variable)?.split(separator: ":") else { return nil }
        guard names.count == 2, names.allSatisfy(ObjectCall.isPlain) else {
            throw BucketFailure("\(variable) must be OLD:NEW, with the two names of the bucket")
        }
        return (String(names[0]), String(names[1]))
    }

    private static func region(in variables: Variables) throws(BucketFailure) -> String {
        for name in ["AWS_REGION", "AWS_DEFAULT_REGION"] {
            guard let region = try variables.value(name) else { continue }
            guard region.count <= 64,
                region.allSatisfy({ $0.isLetter || $0.isNumber || "_-".contains($0) })
            else {
                throw BucketFailure("\(name) must be the name of a region, such as eu-central-1")
            }
            return region
        }
        return "us-east-1"
    }
}

/// A URL without a path.
struct ServerAddress: Sendable {
    let url: String
    /// For the header `Host`. It omits a default port, which a proxy might remove after signing.
    let host: String

    init(_ text: String, from variable: String) throws(BucketFailure) {
        var url = text
        while url.hasSuffix("/") { url.removeLast() }
        let scheme = ["http://", "https://"].first(where: url.hasPrefix)
        let rest = scheme.map { url.dropFirst($0.count) } ?? ""
        guard !rest.isEmpty, !rest.contains(where: "/@?#{}".contains) else {
            throw BucketFailure(
                "\(variable) must be http:// or https://, a host and at most a port")
        }
        let defaultPort = scheme == "http://" ? ":80" : ":443"
        self.url = url
        host = String(rest.dropLast(rest.hasSuffix(defaultPort) ? defaultPort.count : 0))
    }
}

/// Checks the values of variables, which go into headers.
struct Variables {
    /// Tokens are the longest values, with a few KiB.
    static let valueBytesMaximum = 16 << 10

    let lookUp: (String) -> String?

    func required(_ name: String, _ what: String) throws(BucketFailure) -> String {
        guard let value = try value(name) else { throw BucketFailure("set \(name) to \(what)") }
        return value
    }

    /// Nil if it is missing or blank.
    func value(_ name: String) throws(BucketFailure) -> String? {
        try Self.word(in: lookUp(name) ?? "", called: name)
    }

    /// Trims a value and checks its characters. A value from a file may have a byte-order mark and
    /// a line end.
    static func word(in text: String, called name: String) throws(BucketFailure) -> String? {
        var value = text.unicodeScalars.drop { $0 <= " " || $0 == "\u{FEFF}" }
        while let last = value.last, last <= " " { value = value.dropLast() }
        guard value.count <= valueBytesMaximum, value.allSatisfy({ $0 > " " && $0 <= "~" }) else {
            throw BucketFailure("\(name) must be one word of ASCII, with at most 16 KiB")
        }
        return value.isEmpty ? nil : String(value)
    }
}
