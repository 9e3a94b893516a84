import Base

/// Commands that wait for a lookup in sealed entries, or behind one of their chat.
struct HeldCommands: Sendable {
    enum Lookup: Sendable {
        case unneeded
        case running(RequestID, seal: UInt64)
        /// The command with its findings, which hold until the next seal.
        case done(Bytes, seal: UInt64)
    }

    struct Command: Sendable {
        let request: QueuedRequest
        let chat: ChatID?
        var lookup = Lookup.unneeded
        var lookupsCount = 0
    }

    /// In the order in which they came.
    private(set) var commands: [Command] = []
    /// Only used for look-ups.
    private var chats: Set<ChatID> = []
    private var lastLookup: UInt64 = 0
    /// Whether some of them may be free to go.
    private(set) var hasNews = false

    var isEmpty: Bool { commands.isEmpty }

    func holds(_ chat: ChatID?) -> Bool { chat.map(chats.contains) ?? false }

    mutating func nextLookup() -> RequestID {
        lastLookup += 1
        return RequestID(lastLookup)
    }

    mutating func append(_ command: Command) {
        commands.append(command)
        if let chat = command.chat { chats.insert(chat) }
    }

    mutating func takeAll() -> [Command] {
        defer { (commands, chats, hasNews) = ([], [], false) }
        return commands
    }

    /// - Parameter command: nil if the lookup has failed. Then the command is returned.
    mutating func finish(_ lookup: RequestID, with command: Bytes?) -> Command? {
        for index in commands.indices {
            guard case .running(lookup, let seal) = commands[index].lookup else { continue }
            hasNews = true
            guard let command else { return commands.remove(at: index) }
            commands[index].lookup = .done(command, seal: seal)
            break
        }
        return nil
    }
}
