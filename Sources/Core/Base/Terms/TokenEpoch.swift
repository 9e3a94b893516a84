/// A number that the signature of each token covers, so that changing it invalidates all tokens.
///
/// A new cluster begins with a random one, and a loss or `token void` draws another. It is no
/// secret.
public struct TokenEpoch: Identifier, ByteCodable {
    public static let symbol = "v"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// The epoch of all tokens from before format 3. An upgrade keeps it.
    public static let first = TokenEpoch(0)
}
