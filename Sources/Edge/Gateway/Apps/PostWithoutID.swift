import Base
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Gives a server key's message its `client_id`: a random one, or one from its `Idempotency-Key`.
///
/// An id contains a time, which must be recent. So a key has one id for each period of a day, and
/// the chat is first asked for that of the period before. The chat then finds repeats as it does
/// for any message, and no table of keys is needed.
struct PostWithoutID: RunningOperation {
    private static let periodMilliseconds: Int64 = 24 * 3_600_000

    private let post: Post
    private let now: WallTime
    /// The hash of the `Idempotency-Key`.
    private var bits: (UInt64, UInt64)?

    init(_ post: Post, _ request: OperationRequest) {
        (self.post, now) = (post, request.time)
        guard !request.idempotencyKey.isEmpty else { return }
        var writer = ByteWriter()
        writer.write(request.serverKey?.bot ?? request.user, post.chat, request.idempotencyKey)
        let hash = SHA256.hash(writer.take()).array
        let number = { (bytes: ArraySlice<UInt8>) in
            bytes.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        }
        bits = (number(hash[0..<8]), number(hash[8..<16]))
    }

    func start() -> Step {
        guard let earlier = id(periodsAgo: 1) else { return .makeSecret }
        // No message has an id of version 0. So this post can only be a repeat, or be refused.
        var probe = post
        (probe.clientID, probe.seen) = (earlier, nil)
        probe.follows = ClientMessageID(high: UInt64(now.milliseconds) << 16, low: 0)
        return .ask(.command(.post(probe), chat: post.chat))
    }

    func next(_ secret: InviteSecret) -> Step? {
        send(as: ClientMessageID(time: now, random: (secret.high, secret.low)))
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

    private func send(as id: ClientMessageID) -> Step {
        var post = post
        post.clientID = id
        return .postByKey(post)
    }

    /// The periods of each key begin at another time of day, since many jobs run at midnight.
    private func id(periodsAgo count: Int64) -> ClientMessageID? {
        guard let bits else { return nil }
        let elapsed = (now.milliseconds + Int64(bits.0 >> 16)) % Self.periodMilliseconds
        let start = max(0, now.milliseconds - elapsed - count * Self.periodMilliseconds)
        return ClientMessageID(time: WallTime(milliseconds: start), random: bits)
    }
}
