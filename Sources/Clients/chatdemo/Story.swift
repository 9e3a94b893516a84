/// The invented people and chats of the demo.
enum Story {
    /// The raw value is the display name.
    enum Person: String, CaseIterable {
        case mara = "Mara Lind"
        case tomas = "Tomas Okoro"
        case yuki = "Yuki Brandt"
        case idris = "Idris Vale"

        /// The name for the log-in, such as `mara.lind`.
        var name: String { rawValue.lowercased().split(separator: " ").joined(separator: ".") }
    }

    /// A reply, a reaction or a pin refers to the last message before it that is not in a thread.
    enum Line {
        case message(Person, String)
        case reply(Person, String)
        case threadReply(Person, String)
        /// The picture of the lighthouse, with a caption.
        case picture(Person, String)
        case reaction(Person, String)
        case pin(Person)
    }

    struct Chat {
        /// Nil for a direct chat.
        var title: String?
        /// The first member creates the chat.
        var members: [Person]
        /// How long before the demo's first start the chat began.
        var ageHours: Int64
        /// Nil if messages do not expire.
        var expirySeconds: Int64?
        var lines: [Line]
    }

    static let chats: [Chat] = [
        Chat(
            title: "Boat shed", members: [.idris, .mara, .yuki], ageHours: 50,
            lines: [
                .message(.idris, "Still to do:\n- sand the hull\n- mend the sail\n- find a name"),
                .pin(.idris), .message(.yuki, "I can take the sail home on Friday."),
                .reaction(.idris, "🙏"), .message(.mara, "How about _Second Wind_?"),
                .reply(.yuki, "Ask me again when it floats."), .reaction(.mara, "😂"),
            ]),
        Chat(
            members: [.tomas, .mara], ageHours: 26,
            lines: [
                .message(.tomas, "Do you still have my binoculars?"),
                .message(.mara, "I do, sorry! You get them back on the ferry."),
                .reaction(.tomas, "👍"),
            ]),
        Chat(
            title: "Surprise for Idris", members: [.yuki, .mara, .tomas], ageHours: 5,
            expirySeconds: 7 * 86_400,
            lines: [
                .message(.yuki, "Messages here disappear after a week, so Idris won't find them."),
                .message(.tomas, "I have found a brass bell for the boat."), .reaction(.mara, "🎉"),
            ]),
        Chat(
            title: "Lighthouse walk", members: Person.allCases, ageHours: 2,
            lines: [
                .message(.mara, "Saturday looks dry. Who walks to the lighthouse with me?"),
                .reaction(.yuki, "🙋"), .reaction(.tomas, "🙋"),
                .message(.idris, "How do we get to the island?"),
                .reply(.mara, "The ferry leaves at *9:10* from the north pier."), .pin(.mara),
                .message(.tomas, "I bring tea and far too many sandwiches."),
                .reaction(.idris, "❤️"), .threadReply(.yuki, "Some without cheese, please."),
                .threadReply(.tomas, "Egg and cress for you, then."),
                .picture(.yuki, "I drew it last summer."), .reaction(.mara, "😍"),
                .message(.yuki, "With luck we see the seals again 🦭"),
            ]),
    ]
}
