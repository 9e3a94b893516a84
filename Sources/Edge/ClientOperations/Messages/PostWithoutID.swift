import Base
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Gives a post over HTTP the `client_id` that it lacks: a random one, or one that is derived from
/// its `Idempotency-Key`. Then the post takes the same path as one that came with an id, so no
/// table of keys is needed.
struct PostWithoutID: RunningOperation {
    private var post: Post
    private let now: WallTime
    private let isByKey: Bool
    /// The hash of the `Idempotency-Key`.
    private var bits: (UInt64, UInt64)?

    init(_ post: Post, _ request: OperationRequest) throws(ErrorReport) {
        (self.post, now, isByKey) = (post, request.time, request.isFromKey)
        guard request.format >= (isByKey ? .third : .derivedIDs) else {
            throw .invalidField("client_id", "is needed until the cluster's upgrade is finished")
        }
        guard !request.idempotencyKey.isEmpty else { return }
        var writer = ByteWriter()
        writer.write(request.serverKey?.bot ?? post.sender, post.chat, request.idempotencyKey)
        let hash = SHA256.hash(writer.take()).array
        let number = { (bytes: ArraySlice<UInt8>) in
            bytes.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        }
        bits = (number(hash[0..<8]), number(hash[8..<16]))
        self.post.hasDerivedID = request.format >= .derivedIDs
    }

    func start() -> Step {
        guard let id = id(periodsAgo: post.hasDerivedID ? 0 : 1) else { return .makeSecret }
        return post.hasDerivedID ? send(as: id) : probe(for: id)
    }

    func next(_ secret: InviteSecret) -> Step? {
        send(as: ClientMessageID(time: now, random: (secret.high, secret.low)))
    }

    private func send(as id: ClientMessageID) -> Step {
        var post = post
        post.clientID = id
        return isByKey ? .postByKey(post) : .post(post)
    }

    /// The periods of each key begin at another time of day, since many jobs run at midnight.
    private func id(periodsAgo count: Int64) -> ClientMessageID? {
        guard let bits else { return nil }
        let period = Post.derivedIDPeriodMilliseconds
        let elapsed = (now.milliseconds + Int64(bits.0 >> 16)) % period
        let start = max(0, now.milliseconds - elapsed - count * period)
        return ClientMessageID(time: WallTime(milliseconds: start), random: bits)
    }

    // MARK: Server keys before format 6

    /// The chat does not know the ids of other periods, so it is asked for the previous one.
    private func probe(for earlier: ClientMessageID) -> Step {
        var probe = post
        (probe.clientID, probe.seen) = (earlier, nil)
        // No message has an id of version 0. So this post can only be a repeat, or be refused.
        probe.follows = ClientMessageID(high: UInt64(now.milliseconds) << 16, low: 0)
        return .ask(.command(.post(probe), chat: post.chat))
    }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .message(.posted): id(periodsAgo: 1).map { send(as: $0) }
        case .message(.refused(.clientIDConflict)), .message(.refused(.unreadable)): nil
        // A chat looks for a repeat before it checks its rules.
        case .message(.refused): id(periodsAgo: 0).map { send(as: $0) }
        default: nil
        }
    }
}
