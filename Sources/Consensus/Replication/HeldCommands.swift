import Base

/// Commands that the leader cannot propose yet. Each waits for a lookup, or for an earlier command
/// of its chat. In a lookup, a worker thread reads old entries that the command depends on from the
/// history files, such as the message that it edits.
///
/// After an overload, thousands of retried messages need a lookup. If the end of each lookup
/// scanned all held commands, a long backlog would shrink ever more slowly. So the end of a lookup
/// visits only the commands of its own chat.
///
/// Invariant: the first command of each chat waits for its lookup, or the chat is in `freedChats`.
struct HeldCommands: Sendable {
    enum Lookup: Sendable {
        case unneeded
        /// `flush` is the number of the group's last history flush when the lookup began.
        case running(flush: UInt64)
        /// The command with the lookup's result added. The result is valid until the next history
        /// flush.
        case done(Bytes, flush: UInt64)
    }

    struct Command: Sendable {
        /// Gives the order of arrival, and names the command's running lookup.
        let number: RequestID
        let request: QueuedRequest
        let chat: ChatID?
        var lookup = Lookup.unneeded
        /// How many lookups were begun for this command. A history flush makes it repeat its
        /// lookup.
        var lookupsCount = 0
    }

    private var commands = HashTable<RequestID, Command>()
    /// The numbers of each chat's commands, ascending.
    private var queues = HashTable<ChatID, [RequestID]>()
    /// The chats in which the first command's lookup has ended.
    private var freedChats: [ChatID] = []
    /// The commands without a chat whose lookups have ended.
    private var freedCommands: [RequestID] = []
    private var lastNumber: UInt64 = 0

    var count: Int { commands.count }
    /// Whether a lookup has ended since the last `takeFreed`.
    var hasNews: Bool { !freedChats.isEmpty || !freedCommands.isEmpty }
    /// Whether nothing is held, and no ended lookup is left to handle. So after a failed lookup,
    /// this stays false until `takeFreed` is called, even without commands.
    var isEmpty: Bool { commands.isEmpty && !hasNews }

    func holds(_ chat: ChatID?) -> Bool { chat.map(queues.contains) ?? false }

    mutating func nextNumber() -> RequestID {
        lastNumber += 1
        return RequestID(lastNumber)
    }

    mutating func append(_ command: Command) {
        commands[command.number] = command
        if let chat = command.chat { queues[chat, default: []].append(command.number) }
    }

    /// Removes the commands whose wait may be over, and returns them in order of arrival.
    mutating func takeFreed() -> [Command] {
        var numbers = freedCommands
        for chat in freedChats { numbers += queues.removeValue(forKey: chat) ?? [] }
        (freedChats, freedCommands) = ([], [])
        return take(numbers.sorted())
    }

    mutating func takeAll() -> [Command] {
        (queues, freedChats, freedCommands) = (HashTable(), [], [])
        return take(commands.sortedKeys())
    }

    private mutating func take(_ numbers: [RequestID]) -> [Command] {
        numbers.compactMap { commands.removeValue(forKey: $0) }
    }

    /// Ends a lookup. If it has failed, removes its command and returns it.
    ///
    /// - Parameter completed: the command with the lookup's result; nil if the lookup has failed.
    mutating func finish(_ number: RequestID, with completed: Bytes?) -> Command? {
        guard let command = commands[number], case .running(let flush) = command.lookup else {
            return nil
        }
        if let chat = command.chat {
            if queues[chat]?.first == number { freedChats.append(chat) }
        } else {
            freedCommands.append(number)
        }
        // The number of a failed command stays in its queue, where `take` skips it.
        guard let completed else { return commands.removeValue(forKey: number) }
        commands.update(number) { $0.lookup = .done(completed, flush: flush) }
        return nil
    }
}
