public import Base

/// A user's arc and home node, in the ring that one node last read.
public struct RingOwnerStatus: AdminShape {
    public var user: UserID
    /// Depends on the user's id alone and never changes.
    public var arc: ArcID
    /// The node that owns the arc, which is the user's home node.
    public var owner: NodeID
    /// The owner's URL for clients; empty if the answering node does not know it.
    public var url: String
    public var epoch: RingEpoch
    /// The node that answered.
    public var node: NodeID
    /// Whether that node is fenced, so that its answer may be out of date.
    public var isFenced: Bool

    public init(
        user: UserID, arc: ArcID, owner: NodeID, url: String, epoch: RingEpoch, node: NodeID,
        isFenced: Bool
    ) {
        self.user = user
        self.arc = arc
        self.owner = owner
        self.url = url
        self.epoch = epoch
        self.node = node
        self.isFenced = isFenced
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
        json.member("arc", numbered: arc)
        json.member("owner", numbered: owner)
        json.member("url", url)
        json.member("epoch", numbered: epoch)
        json.member("node", numbered: node)
        json.member("fenced", isFenced)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "owner")
        user = try fields.named("user")
        let arc: UInt16 = try fields.number("arc")
        guard arc < Limits.arcsCount else {
            throw .invalidField("arc", expected: "an arc of the ring")
        }
        self.arc = ArcID(arc)
        owner = try fields.numbered("owner")
        url = try fields.text("url")
        epoch = try fields.numbered("epoch")
        node = try fields.numbered("node")
        isFenced = try fields.flag("fenced")
    }
}
