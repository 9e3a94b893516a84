import Base
import MembershipWire
import PushWire
import Settings

/// An operator's test of push notifications: one notification for each of a user's devices.
public struct PushTest: Sendable {
    /// The part of the test that concerns one device.
    struct Trial: Sendable {
        let device: PushDevice
        /// The notification. Nil if this node does not itself send to the device's push service.
        let notice: PushNotice?
        fileprivate(set) var answer: PushAnswer?
    }

    let user: UserID
    fileprivate(set) var trials: [Trial]

    init(of user: UserID, on devices: [PushDevice], under settings: PushSettings) {
        self.user = user
        trials = devices.map { device in
            let (token, options) = (device.target.token, device.target.options)
            let route = PushRoute(
                provider: device.target.provider, token: token, options: options, under: settings)
            let notice = route.map {
                PushNotice(.test, for: user, provider: $0.provider, token: token, options: options)
            }
            return Trial(device: device, notice: notice, answer: nil)
        }
    }

    fileprivate var isComplete: Bool { trials.allSatisfy { $0.notice == nil || $0.answer != nil } }
}

/// The push tests that wait for push services. They bypass the queues and back-offs of ordinary
/// notifications, so that an operator sees at once whether a corrected setting works. A worker
/// answers every notification, so every test ends.
public struct PushTests: Sendable {
    /// Identifies one notification of a test.
    public struct Key: Sendable {
        fileprivate let connection: ConnectionID
        fileprivate let trial: Int
    }

    /// The most tests at a time. A test outlasts its connection, so the limit of connections would
    /// not bound them.
    static let runningMaximum = 4

    private var running: SortedMap<ConnectionID, PushTest> = SortedMap()
    private var unsent: [(key: Key, notice: PushNotice)] = []
    private var complete: [(connection: ConnectionID, test: PushTest)] = []

    public var isFull: Bool { running.count >= Self.runningMaximum }
    @usableFromInline var hasWork: Bool { !unsent.isEmpty || !complete.isEmpty }

    public mutating func begin(_ test: PushTest, for connection: ConnectionID) {
        for (index, trial) in test.trials.enumerated() {
            guard let notice = trial.notice else { continue }
            unsent.append((Key(connection: connection, trial: index), notice))
        }
        keep(test, of: connection)
    }

    public mutating func takeNotices() -> [(key: Key, notice: PushNotice)] {
        defer { unsent = [] }
        return unsent
    }

    public mutating func receive(_ answer: PushAnswer, for key: Key) {
        guard var test = running.removeValue(forKey: key.connection) else {
            unreachable("a push test ended before all of its answers")
        }
        test.trials[key.trial].answer = answer
        keep(test, of: key.connection)
    }

    mutating func takeComplete() -> (connection: ConnectionID, test: PushTest)? {
        complete.popLast()
    }

    private mutating func keep(_ test: PushTest, of connection: ConnectionID) {
        if test.isComplete {
            complete.append((connection, test))
        } else {
            running[connection] = test
        }
    }
}
