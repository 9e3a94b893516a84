extension OldChat {
    static let whatsAppPrefix = "whatsapp:"

    /// The external id for the chat with this number, among several chats that have the same id.
    /// Number 1 gives the id unchanged. A repeated import recognizes a chat by its external id.
    public func external(number: Int) -> String {
        number == 1 ? external : "\(external)/\(number)".fittingID
    }
}

extension Person {
    /// WhatsApp's export has no ids, so a person's id is made from the name.
    public static func whatsAppID(of name: String) -> String {
        (OldChat.whatsAppPrefix + name).fittingID
    }
}

extension OldHistory {
    /// A WhatsApp chat's id comes from its first message. If somebody began two chats by sending
    /// one message to both (a broadcast), their ids are equal, so this gives the second chat an id
    /// of its own.
    func separateBroadcast(_ chat: inout OldChat) {
        // In Rookery's JSON lines, a direct chat has no title, so its members identify it.
        func name(_ chat: OldChat) -> String {
            chat.title ?? (chat.isDirect ? chat.members.sorted().joined(separator: "+") : "")
        }
        guard chat.isOf(.whatsapp), let other = placeOfChat(chat.external),
            name(chats[other]) != name(chat)
        else { return }
        chat.external = "\(chat.external)/\(name(chat).shortDigest)".fittingID
    }
}
