public import Base
internal import Placement
public import Settings

/// What the leader of a group writes into `/rookery/groups/<id>/size`, as
/// `{"state":1048576,"history":0,"ripe":false}`.
public struct GroupSize: Hashable, Sendable {
    /// Membership groups may have this many times `splitStateBytes`, because their splits are rarer
    /// and may pause the group for longer.
    private static let accountsFactor = 8
    /// A split is worthwhile only if the larger successor is smaller than its parent by more than
    /// the limit divided by this number.
    private static let gainDivisor = 8
    /// Smaller changes are not written, so small groups write nothing.
    private static let stepBytesMinimum = 1 << 20

    /// The size of the group's last snapshot.
    public var stateBytes: Int
    /// The size of the group's history files and attachments.
    public var historyBytes: Int
    /// Whether the leader finds the group ready to split: it is over a limit, a split would make it
    /// smaller, all voters are up to date, and it no longer shares history files with another group
    /// after an earlier split.
    public var isRipe: Bool

    public init(stateBytes: Int = 0, historyBytes: Int = 0, isRipe: Bool = false) {
        (self.stateBytes, self.historyBytes, self.isRipe) = (stateBytes, historyBytes, isRipe)
    }

    /// Whether the group is over a limit, and not too large to split without an operator.
    public func callsForSplit(of group: ReplicaGroupID, _ settings: ControllerSettings) -> Bool {
        isOverLimit(of: group, settings) && !needsOperator(for: group, settings)
    }

    public func isOverLimit(of group: ReplicaGroupID, _ settings: ControllerSettings) -> Bool {
        let (state, history) = (Self.stateLimit(of: group, settings), settings.splitHistoryBytes)
        return state > 0 && stateBytes > state || history > 0 && historyBytes > history
    }

    /// Whether a split would clearly reduce a size that is over its limit.
    ///
    /// - Parameter gain: by how much the larger successor would be smaller than the group.
    public func isRelieved(
        by gain: GroupSize, of group: ReplicaGroupID, _ settings: ControllerSettings
    ) -> Bool {
        let sizes: [(bytes: Int, gain: Int, limit: Int)] = [
            (stateBytes, gain.stateBytes, Self.stateLimit(of: group, settings)),
            (historyBytes, gain.historyBytes, settings.splitHistoryBytes),
        ]
        return sizes.contains { bytes, gain, limit in
            limit > 0 && bytes > limit && gain > limit / Self.gainDivisor
        }
    }

    /// Whether a split would pause for so long that an operator should choose its moment.
    public func needsOperator(for group: ReplicaGroupID, _ settings: ControllerSettings) -> Bool {
        let limit = Self.stateLimit(of: group, settings)
        return limit > 0 && stateBytes > 2 * limit
    }

    /// Whether this value should replace `written` in the tree: `isRipe` has changed, or a size has
    /// changed by a tenth and by at least `stepBytesMinimum`.
    public func supersedes(_ written: GroupSize) -> Bool {
        let pairs = [(stateBytes, written.stateBytes), (historyBytes, written.historyBytes)]
        return isRipe != written.isRipe
            || pairs.contains { abs($0 - $1) >= max($1 / 10, Self.stepBytesMinimum) }
    }

    private static func stateLimit(of group: ReplicaGroupID, _ settings: ControllerSettings) -> Int
    {
        settings.splitStateBytes * (GroupNumbers.storesAccounts(group) ? accountsFactor : 1)
    }

    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 64)
        json.beginObject()
        json.member("state", Int64(stateBytes))
        json.member("history", Int64(historyBytes))
        json.member("ripe", isRipe)
        json.endObject()
        return json.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let fields = try JSONValue.parsed(bytes)
        guard let state = fields["state"]?.integer,
            let history = fields["history"]?.integer, let isRipe = fields["ripe"]?.bool,
            state >= 0, history >= 0
        else { throw .invalid(what: "the size of a group", offset: 0) }
        self.init(stateBytes: Int(state), historyBytes: Int(history), isRipe: isRipe)
    }
}
