/// Why a command ended without output. Messages say what to do about it.
enum ControlFailure: Error, Hashable {
    /// Arguments, configuration or secrets are wrong.
    case usage(String)
    /// The command has failed for another reason, such as an unexpected answer or a damaged file.
    case bad(String)
    /// A node rejected the request with this error code.
    case refused(String, code: String)
    /// No node answered.
    case unreachable(String)

    var message: String {
        switch self {
        case .usage(let message), .bad(let message), .unreachable(let message): message
        case .refused(let message, _): message
        }
    }

    /// The same failure, with the place at which it happened.
    func prefixed(_ place: String) -> ControlFailure {
        let text = "\(place): \(message)"
        return switch self {
        case .usage: .usage(text)
        case .bad: .bad(text)
        case .refused(_, let code): .refused(text, code: code)
        case .unreachable: .unreachable(text)
        }
    }

    var status: ControlStatus {
        switch self {
        case .usage: .usage
        case .bad, .refused: .bad
        case .unreachable: .unreachable
        }
    }

    /// The node's error code, if a node has given one.
    var code: String? {
        guard case .refused(_, let code) = self else { return nil }
        return code
    }
}
