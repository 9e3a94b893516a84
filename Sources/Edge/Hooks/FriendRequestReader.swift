import Base
import ClusterRequests
import MembershipWire
import MessageWire
import PushWire

/// Turns the friend requests of the membership groups that this node leads into notifications for
/// one webhook or push service.
///
/// A request first waits 2 s, in which the node finds out whether the recipient is *present*, that
/// is, using the app. If so, the notification is postponed. Otherwise the reader looks up the
/// recipient's devices, whether the request is still open, and the sender's name, and makes an
/// event for each device. After a failure it starts again, for the devices that have got nothing.
///
/// The friend requests wait in this node's memory. Each look-up is routed to the group that has its
/// user by then, so the reader goes on when a group gets another leader or is split.
///
/// Replicated positions for friend requests would need a new table and command in the membership
/// groups. Instead, the leader keeps the request in memory until it is sent, even if it loses the
/// leadership meanwhile. The other replicas keep it for 10 seconds, in case they become leader.
/// Whether a request may notify at all is decided in the replicated account, so that rule survives
/// any restart.
struct FriendRequestReader: HookReader {
    /// The work on one friend request.
    private struct Job: Sendable {
        let request: FriendRequest
        /// Whether `PresenceProbe` has been asked about the recipient.
        var isProbed = false
        /// From then on, the recipient's presence no longer postpones the notification.
        let waitEndsAt: Instant
        /// The devices whose events in this attempt are still unanswered.
        var devices: [PushDevice] = []
        var notifiedDevices: [DeviceID] = []
        var retryAt: Instant?
    }

    /// The most jobs that wait. A further one replaces the job that is due last, most likely a
    /// retry.
    private static let jobsMaximum = 4_096
    private static let activeMaximum = 64
    /// An older request is given up, because a push service also keeps a notification only this
    /// long.
    private static let lifetimeMilliseconds: Int64 = 86_400_000

    private let target: NotificationTarget
    /// The jobs that wait, ascending by `due`.
    private var waiting: ArraySlice<(job: Job, due: Instant)> = []
    /// The jobs that wait for a look-up or for the outcomes of their events, by number.
    private var active = SortedMap<UInt64, Job>()
    private var lastNumber: UInt64 = 0
    /// Whether a job was dropped for lack of room, and that is not logged yet.
    private var hasDropped = false

    init(for target: NotificationTarget) { self.target = target }

    /// Nil, because no group stores how far this reader has got.
    var backlog: HookBacklog? { nil }

    func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant? { nil }

    mutating func add(_ news: AccountNews, at now: Instant) {
        guard case .friendRequest(let request) = news else { return }
        // A replica that starts again from its snapshot applies a request a second time.
        guard !waiting.contains(where: { $0.job.request == request }),
            !active.values.contains(where: { $0.request == request })
        else { return }
        if waiting.count >= Self.jobsMaximum {
            waiting.removeLast()
            hasDropped = true
        }
        wait(Job(request: request, waitEndsAt: now + PostponedMembers.waitMaximum), until: now)
    }

    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant? {
        if hasDropped { output.observations.append(.gaveUpFriendRequest) }
        hasDropped = false
        while hasRoom, active.count < Self.activeMaximum {
            guard let due = waiting.first?.due, due <= now.monotonic else {
                return waiting.first?.due
            }
            var job = waiting.removeFirst().job
            let user = job.request.recipient
            if job.request.time.milliseconds < now.wall.milliseconds &- Self.lifetimeMilliseconds {
                output.observations.append(.gaveUpFriendRequest)
            } else if !job.isProbed {
                job.isProbed = true
                output.probed.append(user)
                wait(job, until: now.monotonic + NotifyingChats.readingTime)
            } else if job.waitEndsAt <= now.monotonic || !present.isPresent(user, at: now.monotonic)
            {
                lastNumber += 1
                active[lastNumber] = job
                let query = MembershipQuery.pushRecipients(among: [user], at: now.wall)
                output.ask(.lookUp(query), for: .batch(lastNumber))
            } else {
                job.isProbed = false
                wait(job, until: now.monotonic + PostponedMembers.delay)
            }
        }
        return nil
    }

    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput
    ) {
        guard case .batch(let number) = question, var job = active.removeValue(forKey: number)
        else { unreachable("no friend request has asked \(question)") }
        let request = job.request
        switch answer {
        case .found(.pushRecipients(let recipients)):
            job.devices = recipients.flatMap(\.devices).filter {
                target.serves($0) && !job.notifiedDevices.contains($0.device)
            }
            guard !job.devices.isEmpty else { return }
            let query = PrivacyQuery.friendRequest(from: request.sender, to: request.recipient)
            output.ask(.lookUp(.privacy(query)), for: question)
        case .found(.users(let senders)):
            // The request is no longer open: it was answered or withdrawn, or there is a block, or
            // an account was deleted.
            guard !senders.isEmpty else { return }
            output.ask(.lookUp(.people(senders)), for: question)
        case .found(.profiles(let profiles)):
            let name = profiles.first { $0.user == request.sender }?.shownName ?? ""
            output.events += job.devices.map { event(of: request, from: name, for: $0) }
        default: return wait(job, until: now.monotonic + HookOutput.retryDelay)
        }
        active[number] = job
    }

    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant) {
        guard let receiver = event.receiver,
            let number = active.first(where: { $0.value.request == receiver.friendRequest })?.key,
            var job = active[number]
        else { unreachable("\(event.id) belongs to no friend request") }
        job.devices.removeAll { $0 == receiver.device }
        switch fate {
        case .done: job.notifiedDevices.append(receiver.device.device)
        case .again(let time): job.retryAt = min(time, job.retryAt ?? time)
        }
        active[number] = job.devices.isEmpty ? nil : job
        if job.devices.isEmpty, let time = job.retryAt.take() { wait(job, until: time) }
    }

    private func event(of request: FriendRequest, from name: String, for device: PushDevice)
        -> HookEvent
    {
        var receiver = HookEvent.Receiver(user: request.recipient, device: device)
        receiver.friendRequest = request
        let invitation = PushNotice.Invitation(from: request.sender, named: name, at: request.time)
        return target.event(invitation, for: receiver, total: nil)
    }

    private mutating func wait(_ job: Job, until due: Instant) {
        waiting.insert((job, due), at: waiting.indices.lowerBound { waiting[$0].due <= due })
    }
}
