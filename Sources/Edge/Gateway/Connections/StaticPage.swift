public import Base

/// A file that the client port serves to browsers.
public struct StaticPage: Hashable, Sendable {
    /// With a leading slash, such as `/` for the start page.
    public let path: String
    /// A media type, such as `text/html; charset=utf-8`.
    public let contentType: String
    public let body: Bytes
    /// The body in gzip, for clients that accept it.
    let compressedBody: Bytes?
    /// The `ETag`. It is weak because both encodings share it.
    let entityTag: String

    public init(path: String, contentType: String, body: Bytes, compressedBody: Bytes? = nil) {
        self.path = path
        self.contentType = contentType
        self.body = body
        self.compressedBody = compressedBody
        entityTag = "W/\"\(String(XXH64.hash(body), radix: 16))\""
    }
}
