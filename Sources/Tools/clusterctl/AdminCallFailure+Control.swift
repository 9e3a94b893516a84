import AdminWire

extension AdminCallFailure {
    /// The failure that ends a command, with `prefix` before its message.
    func asControlFailure(_ prefix: String = "") -> ControlFailure {
        let message = "\(prefix)\(self)"
        return switch self {
        case .notReached, .noAnswer: .unreachable(message)
        case .refused(_, let error): .refused(message, code: error.code)
        case .unreadable: .bad(message)
        }
    }
}
