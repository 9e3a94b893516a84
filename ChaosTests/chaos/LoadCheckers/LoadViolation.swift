import Base

/// A broken guarantee of the client protocol.
public struct LoadViolation: Hashable, Sendable, CustomStringConvertible {
    public enum Kind: String, CaseIterable, Hashable, Sendable {
        /// An acknowledged message is missing, has moved or has changed.
        case lost
        /// A message is in a chat twice, or a device received it twice.
        case doubled
        /// `seq`, `ord` or `time` is not as it must be.
        case gap
        /// A message is before one that was acknowledged before it was sent.
        case disorder
        /// Two nodes or devices have different histories, or two entries have the same digest.
        case difference
        /// A chat has a message that was never sent.
        case invented
        /// The cluster rejected a request that it must accept.
        case refused
        /// Arcs of the hash ring changed their owner needlessly, or nodes have different rings.
        case ring
        /// Clients were relocated faster than configured.
        case pace
    }

    public let kind: Kind
    public let text: String

    public init(_ kind: Kind, _ text: String) {
        self.kind = kind
        self.text = text
    }

    public var description: String { "\(kind.rawValue): \(text)" }
}
