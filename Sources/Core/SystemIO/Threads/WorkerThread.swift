import Glibc

/// The work of a thread. It owns all its state; other threads use a `Mailbox` to reach it.
public protocol ThreadBody: AnyObject, Sendable {
    /// The thread ends when this returns.
    func run()
}

/// A thread of the operating system.
public struct WorkerThread: ~Copyable {
    /// The scheduling priority of a thread.
    public enum Urgency: Sendable {
        case normal
        /// A low priority: other threads get most of the processor time if they want it.
        case patient
    }

    private let thread: pthread_t

    /// Starts a thread.
    ///
    /// - Parameter name: shown by `top -H`, which uses at most 15 bytes.
    public static func start(
        name: String, urgency: Urgency = .normal, _ body: any ThreadBody
    ) throws(SystemCallFailure) -> WorkerThread {
        let launch = Unmanaged.passRetained(Launch(name: name, urgency: urgency, body: body))
        var thread = pthread_t()
        let code = pthread_create(
            &thread, nil,
            { argument in
                guard let argument else { return nil }
                let launch = Unmanaged<Launch>.fromOpaque(argument).takeRetainedValue()
                launch.run()
                return nil
            }, launch.toOpaque())
        guard code == 0 else {
            launch.release()
            throw SystemCallFailure("pthread_create", code: code, subject: name)
        }
        return WorkerThread(thread: thread)
    }

    private init(thread: pthread_t) { self.thread = thread }

    deinit { pthread_detach(thread) }

    /// Waits until the thread has ended.
    public consuming func join() {
        pthread_join(thread, nil)
        discard self
    }

    private final class Launch: Sendable {
        private let name: String
        private let urgency: Urgency
        private let body: any ThreadBody

        /// The niceness of patient threads; the scale ends at 19.
        private static let niceness: Int32 = 10

        init(name: String, urgency: Urgency, body: any ThreadBody) {
            self.name = name
            self.urgency = urgency
            self.body = body
        }

        func run() {
            setName()
            // On Linux this applies to the calling thread only. If it fails, the priority stays
            // normal.
            if urgency == .patient { setpriority(Int32(PRIO_PROCESS.rawValue), 0, Self.niceness) }
            body.run()
        }

        /// Sets the name for people. Errors are ignored, since the thread works without it.
        private func setName() {
            let file = open("/proc/thread-self/comm", O_WRONLY | O_CLOEXEC)
            guard file >= 0 else { return }
            var short = String(decoding: name.utf8.prefix(15), as: UTF8.self)
            _ = short.withUTF8 { write(file, $0.baseAddress, $0.count) }
            close(file)
        }
    }
}
