import Base

/// Writes small exports. The id of a message is also its second, and `more` has further members.
enum ExportText {
    static func telegram(_ entries: [String]) -> [String: Bytes] {
        ["result.json": Bytes(#"{"id":7,"name":"Shed","messages":\#(list(entries))}"#)]
    }

    static func telegram(_ id: Int, user: Int = 1, _ name: String = "Oda", more: String) -> String {
        let (kind, key) = more.hasPrefix(#""action""#) ? ("service", "actor") : ("message", "from")
        return """
            {"id":\(id),"type":"\(kind)","date_unixtime":"\(1_700_000_000 + id)",\
            "\(key)":"\(name)","\(key)_id":"user\(user)",\(more)}
            """
    }

    /// Every channel lies in the category 10, which for a thread is its channel.
    static func discord(
        channel id: Int, _ name: String, kind: String = "GuildTextChat", _ messages: [String]
    ) -> Bytes {
        Bytes(
            """
            {"guild":{},"channel":{"id":"\(id)","type":"\(kind)","name":"\(name)",
             "categoryId":"10","category":"help"},"messages":\(list(messages))}
            """)
    }

    /// The id has two digits. User 9 is a bot.
    static func discord(_ id: Int, user: Int = 1, _ name: String = "oda", more: String) -> String {
        """
        {"id":"\(id)","timestamp":"2024-03-09T16:00:\(id)+00:00",\(more),\
        "author":{"id":"\(user)","name":"\(name)","nickname":"\(name)","isBot":\(user == 9)}}
        """
    }

    static func slack(_ messages: [String], name: String = "shed", pins: String = "[]")
        -> [String: Bytes]
    {
        let day = messages.enumerated().map { #"{"ts":"\#(1_700_000_000 + $0).0",\#($1)}"# }
        return [
            "users.json": #"[{"id":"U1","name":"al"}]"#,
            "channels.json": Bytes(#"[{"id":"C1","name":"\#(name)","pins":\#(pins)}]"#),
            "\(name)/2023-11-14.json": Bytes(list(day)),
        ]
    }

    static func mattermost(_ posts: [String]) -> [String: Bytes] {
        let channel = #"{"type":"channel","channel":{"team":"t","name":"c","type":"O"}}"#
        let lines = posts.enumerated().map { number, more in
            """
            {"post":{\(more),"team":"t","channel":"c","user":"al",\
            "create_at":\(1_700_000_000_000 + number)},"type":"post"}
            """
        }
        let all = [#"{"type":"version","version":1}"#, channel] + lines
        return ["import.jsonl": Bytes(all.joined(separator: "\r\n"))]
    }

    static func list(_ values: [String]) -> String { "[\(values.joined(separator: ","))]" }
}
