import Base
import Membership
import Messages

/// A state machine whose leader streams effects to the nodes that they concern.
package protocol StreamedMachine: ReplicatedMachine {
    associatedtype Event: StreamedEvent

    /// Effects up to this log index have no events any more.
    var forgottenThrough: LogIndex { get }

    /// The event for those users for whom `isHere` holds; nil if there are none.
    func effect(of effect: Effect, where isHere: (UserID) -> Bool) -> Event?

    /// Writes the bytes of `effect(of:where:)`. Returns false if there is no event.
    func encodeEffect(
        of effect: Effect, where isHere: (UserID) -> Bool, into writer: inout ByteWriter
    ) -> Bool
}

package protocol StreamedEvent: ByteCodable, Hashable, Sendable {
    /// Roughly the number of bytes that `encode(into:)` writes.
    var encodedBytesEstimate: Int { get }
}

extension DeliveryEvent: StreamedEvent {}
extension MembershipEvent: StreamedEvent {}
extension MessageMachine: StreamedMachine {}
extension MembershipMachine: StreamedMachine {
    package var forgottenThrough: LogIndex { .zero }
}
