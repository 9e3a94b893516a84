import Base
import ChatTypes
import PushSender
import PushWire
import Settings
import SystemIO
import Testing

/// A `PushInstance` with a clock. Its requests go nowhere.
struct Sender {
    struct Post {
        let id: HTTPTransfer.ID
        let request: PushPost

        var authorization: String? { request.headers.first { $0.name == "authorization" }?.value }
    }

    private let provider: PushProvider
    private var instance: PushInstance<Int>
    private var directives: [PushInstance<Int>.Directive] = []
    private var ticketsCount = 0
    private(set) var now = Moment(
        monotonic: Instant(nanoseconds: 1), wall: WallTime(milliseconds: 1_800_000_000_000))
    private(set) var posts: [Post] = []
    /// By their tickets, which count from 1.
    private(set) var answers: [Int: PushAnswer] = [:]

    init(_ provider: PushProvider) throws { self.init(with: try TestKeys.credentials(provider)) }

    init(with credentials: PushCredentials) {
        provider = credentials.provider
        instance = PushInstance(credentials, unknownAttemptsMaximum: 2)
    }

    var outcomes: [PushAnswer.Outcome?] { (0..<ticketsCount).map { answers[$0 + 1]?.outcome } }

    mutating func send(
        to token: String = "ab12", _ content: PushNotice.Content = .test,
        options: PushOptions = PushOptions()
    ) {
        ticketsCount += 1
        let notice = PushNotice(
            content, for: UserID(2), provider: provider, token: token, options: options)
        instance.send(notice, ticket: ticketsCount, at: now, into: &directives)
        collect()
    }

    /// Answers one of `posts`; by default the last one.
    mutating func answer(_ index: Int? = nil, _ status: Int, _ body: Bytes = "") {
        instance.receive(
            PushResponse(status: status, body: body), to: posts[index ?? posts.count - 1].id,
            at: now, into: &directives)
        collect()
    }

    mutating func grant(_ token: String) {
        answer(nil, 200, Bytes(#"{"access_token":"\#(token)","expires_in":3600}"#))
    }

    mutating func fail(_ index: Int) {
        instance.requestFailed(posts[index].id, reason: "timed out", at: now, into: &directives)
        collect()
    }

    mutating func pass(seconds: Int64, settingClockBy shift: Int64 = 0) {
        now = Moment(
            monotonic: now.monotonic + .seconds(seconds),
            wall: WallTime(milliseconds: now.wall.milliseconds + (seconds + shift) * 1000))
        guard let deadline = instance.nextDeadline, deadline <= now.monotonic else { return }
        instance.timeDidAdvance(to: now.monotonic, into: &directives)
        collect()
    }

    private mutating func collect() {
        for directive in directives {
            switch directive {
            case .post(let id, let request): posts.append(Post(id: id, request: request))
            case .answer(let ticket, let answer):
                #expect(answers[ticket] == nil, "a second answer")
                answers[ticket] = answer
            }
        }
        directives = []
    }
}
