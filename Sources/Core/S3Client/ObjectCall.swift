public import Base

/// Translates a node's `ObjectRequest` for a `BucketClient`, and the answer back.
public struct ObjectCall: Sendable {
    private static let scheme = "s3://"

    public let bucket: String
    public let request: BucketRequest
    private let original: ObjectRequest
    /// Empty, or with a final slash, so that `chat` does not list the objects of `chat-2`.
    private let prefix: String

    /// Checks the address, because the bucket's name may become part of a host name.
    public init(_ original: ObjectRequest) throws(BucketFailure) {
        let parts = original.address.dropFirst(Self.scheme.count).split(separator: "/")
        guard original.address.hasPrefix(Self.scheme), let name = parts.first,
            parts.allSatisfy(Self.isPlain)
        else { throw BucketFailure("the address of the bucket is not like s3://BUCKET/PREFIX") }
        let prefix = parts.dropFirst().map { "\($0)/" }.joined()
        (self.original, self.prefix, bucket) = (original, prefix, String(name))
        request =
            switch original.action {
            case .read(let key): .read(key: prefix + key, bytesMaximum: AttachmentPart.bytesMaximum)
            case .write(let key, let bytes): .write(key: prefix + key, ObjectBody(bytes))
            case .writeIfAbsent(let key, let bytes): .create(key: prefix + key, ObjectBody(bytes))
            case .delete(let key): .delete(key: prefix + key)
            case .list(let token): .list(prefix: prefix, delimiter: nil, token: token)
            }
    }

    /// - Parameter answer: the response's body. It is nil if a read finds no object, or if
    ///   `writeIfAbsent` finds one.
    public func result(of answer: Result<[UInt8]?, BucketFailure>) -> ObjectResult {
        do throws(BucketFailure) {
            let body = try answer.get()
            switch original.action {
            case .read: return body.map { .bytes(Bytes($0)) } ?? .missing
            case .writeIfAbsent: return body == nil ? .exists : .done
            case .write, .delete: return .done
            case .list(let token):
                let page = try ListingPage(body ?? [], prefix: prefix, token: token)
                return .page(page.objects.compactMap(relative), next: page.nextToken)
            }
        } catch {
            return .failure("\(error)")
        }
    }

    /// Nil for the empty object with which a web console marks a folder.
    private func relative(_ object: ListingPage.Object) -> ListedObject? {
        guard object.bytes != 0 || !object.key.hasSuffix("/") else { return nil }
        let key = String(decoding: object.key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
        return ListedObject(key: key, bytesCount: object.bytes, isArchived: object.isArchived)
    }

    static func isPlain(_ part: Substring) -> Bool {
        part != "." && part != ".."
            && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
    }
}
