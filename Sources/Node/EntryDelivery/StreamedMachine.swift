import Base
public import Membership
public import MessageWire
public import Messages

/// A state machine whose leader streams its effects to the nodes whose users need them.
package protocol StreamedMachine: ReplicatedMachine {
    associatedtype Event: StreamedEvent

    /// The machine can no longer make events for the effects up to this log index, because their
    /// entries have left its memory.
    var forgottenThrough: LogIndex { get }

    /// False for an effect that never has events, and so is not kept for subscribers.
    static func isStreamed(_ effect: Effect) -> Bool

    /// Whether the events of `effect` may wait until something else is sent to their node.
    static func isDeferrable(_ effect: Effect) -> Bool

    /// How often the effect counts towards `recentEffectsMaximum`: more than once if it is large.
    static func weight(of effect: Effect) -> Int

    /// Whether the events of `effect` need a calculation for each connected user. `addEvents` must
    /// then have an event for each user for whom its `isHere` has returned true.
    static func isCalculatedPerUser(_ effect: Effect) -> Bool

    /// The effect with only those users for whom `isHere` holds; nil if `readers` cannot save any
    /// lookups for it. `addEvents` must ask only about users whom the result names, because the
    /// caller then answers that each user is connected.
    static func narrowed(
        _ effect: Effect, by readers: inout ConnectedReaders, where isHere: (UserID) -> Bool
    ) -> Effect?

    /// Adds the effect's events for one node. `isHere` says whether a user is connected to that
    /// node.
    func addEvents(of effect: Effect, where isHere: (UserID) -> Bool, to events: inout [Event])

    /// Writes the bytes of the same events, and returns their number.
    func encodeEvents(
        of effect: Effect, where isHere: (UserID) -> Bool, into writer: inout ByteWriter
    ) -> Int
}

package protocol StreamedEvent: ByteCodable, Hashable, Sendable {
    /// Roughly the number of bytes that `encode(into:)` writes.
    var encodedBytesEstimate: Int { get }

    /// Reads the next event of a batch, which may share memory with those before.
    init(from reader: inout ByteReader, after events: [Self]) throws(DecodeFailure)
}

extension DeliveryEvent: StreamedEvent {}
extension MembershipEvent: StreamedEvent {
    package init(from reader: inout ByteReader, after events: [Self]) throws(DecodeFailure) {
        try self.init(from: &reader)
    }
}
extension MessageMachine: StreamedMachine {
    package static func isStreamed(_ effect: AppliedChange) -> Bool {
        switch effect {
        case .appended, .deleted, .marked, .receipts, .threadChanged, .repliesChanged: true
        case .answered, .retracted: false
        }
    }

    package static func isDeferrable(_ effect: AppliedChange) -> Bool {
        switch effect {
        case .appended, .deleted: false
        case .marked, .receipts, .threadChanged, .repliesChanged, .answered, .retracted: true
        }
    }

    /// 128 followers take 3 KiB, so the default of 16,384 effects keeps at most 48 MiB of them.
    package static func weight(of effect: AppliedChange) -> Int {
        switch effect {
        case .repliesChanged(let replies): 1 + replies.followers.count / 128
        // Before format 8, a reply has counts for each follower, and 48 of these take as much.
        case .threadChanged(let update): 1 + update.members.count / 48
        case .appended, .deleted, .marked, .receipts, .answered, .retracted: 1
        }
    }

    package static func isCalculatedPerUser(_ effect: AppliedChange) -> Bool {
        if case .repliesChanged = effect { true } else { false }
    }

    package static func narrowed(
        _ effect: AppliedChange, by readers: inout ConnectedReaders, where isHere: (UserID) -> Bool
    ) -> AppliedChange? {
        readers.narrowed(effect, where: isHere)
    }
}
extension MembershipMachine: StreamedMachine {
    package var forgottenThrough: LogIndex { .zero }

    package static func isStreamed(_ effect: MembershipEffect) -> Bool { true }
    package static func isDeferrable(_ effect: MembershipEffect) -> Bool { false }
    package static func weight(of effect: MembershipEffect) -> Int { 1 }
    package static func isCalculatedPerUser(_ effect: MembershipEffect) -> Bool { false }

    package static func narrowed(
        _ effect: MembershipEffect, by readers: inout ConnectedReaders,
        where isHere: (UserID) -> Bool
    ) -> MembershipEffect? {
        nil
    }

    package func addEvents(
        of effect: MembershipEffect, where isHere: (UserID) -> Bool,
        to events: inout [MembershipEvent]
    ) {
        if let event = self.effect(of: effect, where: isHere) { events.append(event) }
    }

    package func encodeEvents(
        of effect: MembershipEffect, where isHere: (UserID) -> Bool, into writer: inout ByteWriter
    ) -> Int {
        encodeEffect(of: effect, where: isHere, into: &writer) ? 1 : 0
    }
}
