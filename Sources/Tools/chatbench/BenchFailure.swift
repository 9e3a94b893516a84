/// Why a run failed. The message says what to do.
public enum BenchFailure: Error, Hashable, Sendable {
    /// The command line, the configuration or the secrets cannot be used.
    case usage(String)
    /// The cluster rejected a request, or its chats do not match the acknowledgements.
    case answer(String)
    /// No node answered, or not in time.
    case unreachable(String)

    /// Runs `body`, and reports its failure as `unreachable`.
    static func catching<Value: ~Copyable>(
        _ body: () throws -> Value
    ) throws(BenchFailure) -> Value {
        do {
            return try body()
        } catch {
            throw .unreachable("\(error)")
        }
    }

    public var exitStatus: Int32 {
        switch self {
        case .answer: 1
        case .usage: 2
        case .unreachable: 3
        }
    }

    public var message: String {
        switch self {
        case .usage(let message), .answer(let message), .unreachable(let message): message
        }
    }
}
