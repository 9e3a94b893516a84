import Base

/// Why a backup or a restore has stopped. The message says what to do about it.
struct TransferFailure: Error, Hashable, Sendable, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// The operator's configuration is that of another cluster than the node's.
public struct OtherClusterName: Error, Hashable, Sendable, CustomStringConvertible {
    let node: NodeID
    let found: String
    let expected: String

    public var description: String {
        "\(node) has cluster: \"\(found)\", and the configuration has \"\(expected)\""
    }
}
