extension OldChat {
    static let whatsAppPrefix = "whatsapp:"

    /// The id to take if other chats have the ids with all lower numbers. The first number is 1.
    public func external(number: Int) -> String {
        number == 1 ? external : "\(external)/\(number)".fittingID
    }
}

extension Person {
    public static func whatsAppID(of name: String) -> String {
        (OldChat.whatsAppPrefix + name).fittingID
    }
}

extension OldHistory {
    /// Two chats of WhatsApp begin alike if somebody has sent one text to both. This gives the
    /// second one an id of its own.
    func separateBroadcast(_ chat: inout OldChat) {
        // In lines, a direct chat has no title.
        func name(_ chat: OldChat) -> String {
            chat.title ?? (chat.isDirect ? chat.members.sorted().joined(separator: "+") : "")
        }
        guard chat.isOf(.whatsapp), let other = placeOfChat(chat.external),
            name(chats[other]) != name(chat)
        else { return }
        chat.external = "\(chat.external)/\(name(chat).shortDigest)".fittingID
    }
}
