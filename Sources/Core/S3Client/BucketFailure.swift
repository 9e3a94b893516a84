/// Why a bucket cannot be used, as a sentence for the operator. It never has a key or a token.
public struct BucketFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}
