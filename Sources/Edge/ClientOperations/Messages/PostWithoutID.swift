import Base
import ChatWire
import MembershipWire
import MessageWire

/// Gives a post over HTTP the `client_id` that it lacks: a random one, or one that is derived from
/// its `Idempotency-Key`. The chat then detects a retry by that id as usual, so no table of
/// idempotency keys is needed.
///
/// To detect a retry across the daily change of a derived id, `Messages` also looks for the ids of
/// the neighbouring days.
struct PostWithoutID: RunningOperation {
    private var post: Post
    private let now: WallTime
    /// Whether a server key sends the post.
    private let isByKey: Bool

    init(_ post: Post, _ request: OperationRequest) {
        (self.post, now, isByKey) = (post, request.time, request.isFromKey)
        guard !request.idempotencyKey.isEmpty else { return }
        var writer = ByteWriter()
        writer.write(request.serverKey?.bot ?? post.sender, post.chat, request.idempotencyKey)
        let hash = SHA256.hash(writer.take()).array
        let number = { (bytes: ArraySlice<UInt8>) in
            bytes.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        }
        self.post.clientID = derivedID(from: (number(hash[0..<8]), number(hash[8..<16])))
        self.post.hasDerivedID = true
    }

    func start() -> Step { post.hasDerivedID ? send(as: post.clientID) : .makeSecret }

    /// Takes the 128 random bits that `.makeSecret` has asked for. They come in the type that
    /// invites use, but have nothing to do with an invite.
    func next(_ secret: InviteSecret) -> Step? {
        send(as: ClientMessageID(time: now, random: (secret.high, secret.low)))
    }

    private func send(as id: ClientMessageID) -> Step {
        var post = post
        post.clientID = id
        return isByKey ? .postByKey(post) : .post(post)
    }

    /// The id for an `Idempotency-Key`. The time in an id must be recent, so the id changes once a
    /// day. Each key changes at its own time of day, because many jobs run at midnight.
    private func derivedID(from bits: (UInt64, UInt64)) -> ClientMessageID {
        let period = Post.derivedIDPeriodMilliseconds
        let elapsed = (now.milliseconds + Int64(bits.0 >> 16)) % period
        let start = max(0, now.milliseconds - elapsed)
        return ClientMessageID(time: WallTime(milliseconds: start), random: bits)
    }
}
