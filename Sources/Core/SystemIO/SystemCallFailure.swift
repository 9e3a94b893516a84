import Glibc

/// A system call that failed.
public struct SystemCallFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// The name of the call.
    public let call: String
    /// The error number.
    public let code: Int32
    /// The file or address, if there is one.
    public let subject: String?

    public init(_ call: String, code: Int32, subject: String? = nil) {
        self.call = call
        self.code = code
        self.subject = subject
    }

    /// A failure with the current `errno`.
    static func last(_ call: String, _ subject: String? = nil) -> SystemCallFailure {
        SystemCallFailure(call, code: errno, subject: subject)
    }

    public var description: String {
        subject.map { "\(call) \($0): \(reason)" } ?? "\(call): \(reason)"
    }

    var reason: String { String(cString: strerror(code)) }

    /// The file does not exist.
    public var isMissing: Bool { code == ENOENT }
    /// The process or the system has no file descriptors left.
    public var isOutOfDescriptors: Bool { code == EMFILE || code == ENFILE }
    /// The disk, or this user's share of it, is full.
    public var isOutOfSpace: Bool { code == ENOSPC || code == EDQUOT }
    /// Another process already listens on the address.
    public var isAddressInUse: Bool { code == EADDRINUSE }
    /// This machine does not have the address, or not yet.
    public var isAddressMissing: Bool { code == EADDRNOTAVAIL }
    /// No process listens on the address.
    public var isRefused: Bool { code == ECONNREFUSED }
}

/// Repeats a call that was interrupted by a signal, and returns the last result.
func retrying<Result: SignedInteger>(_ call: () -> Result) -> Result {
    while true {
        let result = call()
        if result != -1 || errno != EINTR { return result }
    }
}
