/// Why a command ended without output. Messages say what to do about it.
enum ControlFailure: Error, Hashable {
    /// Arguments, configuration or secrets are wrong.
    case usage(String)
    /// A node answered, but not with the requested result.
    case bad(String)
    /// No node answered.
    case unreachable(String)

    var message: String {
        switch self {
        case .usage(let message), .bad(let message), .unreachable(let message): message
        }
    }

    /// The same failure, with the place at which it happened.
    func prefixed(_ place: String) -> ControlFailure {
        let text = "\(Table.printable(place)): \(message)"
        return switch self {
        case .usage: .usage(text)
        case .bad: .bad(text)
        case .unreachable: .unreachable(text)
        }
    }

    var status: ControlStatus {
        switch self {
        case .usage: .usage
        case .bad: .bad
        case .unreachable: .unreachable
        }
    }
}
