import AdminWire
import Backup
import Base

/// An address `s3://BUCKET/PATH`, which commands accept in place of a local path.
struct BucketAddress: CustomStringConvertible {
    private static let scheme = "s3://"
    /// S3 allows keys of up to 1,024 bytes. This limit leaves room for the names of a backup's
    /// folder and file, which follow the path.
    private static let pathBytesMaximum = 800

    let bucket: String
    /// The components of PATH.
    private(set) var path: [String]

    var description: String { Self.scheme + ([bucket] + path).joined(separator: "/") }

    /// Returns nil for a local path. URLs other than `s3://` are refused, since they would
    /// otherwise be taken for folders.
    init?(_ text: String) throws(ControlFailure) {
        guard Self.isURL(text) else { return nil }
        func refusal(_ reason: String) -> ControlFailure {
            .usage("\(Self.withoutUser(text)): \(reason)")
        }
        guard text.hasPrefix(Self.scheme) else {
            throw refusal(
                "use a path of this machine or s3://BUCKET/PREFIX. The server of a bucket goes"
                    + " into AWS_ENDPOINT_URL")
        }
        var parts = text.dropFirst(Self.scheme.count)
            .split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        if parts.count > 1, parts.last == "" { parts.removeLast() }
        (bucket, path) = (parts[0], Array(parts.dropFirst()))
        guard (3...255).contains(bucket.count), BucketOrder.isPathPart(bucket) else {
            throw refusal(
                "a bucket's name has 3 to 255 characters out of A-Z, a-z, 0-9, \".\", \"_\" and \"-\""
            )
        }
        guard path.allSatisfy(BucketOrder.isPathPart),
            path.joined(separator: "/").utf8.count <= Self.pathBytesMaximum
        else {
            throw refusal(
                "the prefix has up to \(Self.pathBytesMaximum) characters out of A-Z, a-z, 0-9,"
                    + " \".\", \"_\" and \"-\", with single slashes between its parts")
        }
    }

    /// Parses the address for a cluster's attachments. It needs a prefix, and must be short enough
    /// for a command in a group's log.
    init(ofAttachments text: String) throws(ControlFailure) {
        let maximum = ObjectRequest.addressBytesMaximum
        guard let address = try BucketAddress(text), !address.path.isEmpty,
            address.description.utf8.count <= maximum
        else { throw .usage("ADDRESS must be s3://BUCKET/PREFIX, in up to \(maximum) characters") }
        self = address
    }

    /// Whether the text looks like a URL. That includes `s3:/…`, which programs that normalize
    /// paths make of an address.
    static func isURL(_ text: String) -> Bool {
        let start = text.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || "+.-".contains($0)) }
        let rest = text.dropFirst(start.count)
        return start.first?.isLetter == true
            && rest.hasPrefix(start.lowercased() == "s3" ? ":" : "://")
    }

    /// Takes the last part of the path away, and returns it.
    mutating func removeName() -> String? { path.popLast() }

    /// Takes `SERIES` or `SERIES/manifest-TIME` from the end of the path, if the address chooses a
    /// backup in that way. A series is a folder with successive backups of one cluster, which share
    /// their files. Series and backups are named after times.
    mutating func removeChoice() -> (series: TimeName, backup: TimeName?)? {
        let backup = path.last.flatMap { TimeName(manifest: $0) }
        let rest = path.dropLast(backup == nil ? 0 : 1)
        guard let series = rest.last.flatMap({ TimeName($0) }) else { return nil }
        path = Array(rest.dropLast())
        return (series, backup)
    }

    /// Hides the user information of a URL. Some tools take access keys there, and those must not
    /// be printed.
    private static func withoutUser(_ text: String) -> String {
        text.lastIndex(of: "@").map { text.prefix { $0 != ":" } + "://…" + text[$0...] } ?? text
    }
}
