extension OldChat {
    static let whatsAppPrefix = "whatsapp:"

    /// The chat's external id, which a repeated import recognizes it by, with a number that tells
    /// it from other chats with the same id. Number 1 gives the id unchanged.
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
        // In JSON lines, a direct chat has no title, so its members identify it.
        func name(_ chat: OldChat) -> String {
            chat.title ?? (chat.isDirect ? chat.members.sorted().joined(separator: "+") : "")
        }
        guard chat.isOf(.whatsapp), let other = placeOfChat(chat.external),
            name(chats[other]) != name(chat)
        else { return }
        chat.external = "\(chat.external)/\(name(chat).shortDigest)".fittingID
    }
}
