public import Base

/// The method and the target of an HTTP call, as clients write them.
///
/// Servers do not use this type: each operation of the gateway declares its own endpoint.
public struct APIRoute: Hashable, Sendable {
    public let method: String
    /// The path with the query.
    public let target: Bytes

    public init(_ method: String, _ target: Bytes) {
        self.method = method
        self.target = target
    }

    /// Asks for the user's home node.
    public static let gateway = APIRoute("GET", "/v1/gateway")
    public static let pushProviders = APIRoute("GET", "/v1/push")
    public static let socket = APIRoute("GET", "/v1/socket")
    public static let createUser = APIRoute("POST", "/v1/users")
    public static let ownUser = APIRoute("GET", "/v1/users/me")
    public static let changeOwnUser = APIRoute("PATCH", "/v1/users/me")
    public static let deleteOwnUser = APIRoute("DELETE", "/v1/users/me")
    /// Logs in.
    public static let openSession = APIRoute("POST", "/v1/sessions")
    public static let createChat = APIRoute("POST", "/v1/chats")
    public static let createAttachment = APIRoute("POST", "/v1/attachments")

    public static func attachment(_ id: String) -> APIRoute {
        APIRoute("GET", Bytes("/v1/attachments/\(id)"))
    }

    public static func deleteAttachment(_ id: String) -> APIRoute {
        APIRoute("DELETE", attachment(id).target)
    }

    public static func uploads(cursor: String?) -> APIRoute {
        guard let cursor else { return APIRoute("GET", "/v1/attachments") }
        return APIRoute(
            "GET", writing("/v1/attachments?cursor=") { Query.write(Bytes(cursor), into: &$0) })
    }

    /// Uploads the bytes of an attachment that begin at `offset`.
    public static func putChunk(of id: String, at offset: Int) -> APIRoute {
        APIRoute("PUT", Bytes("/v1/attachments/\(id)?offset=\(offset)"))
    }

    public static func setPush(of device: DeviceID) -> APIRoute {
        APIRoute("PUT", Bytes("/v1/devices/\(device.rawValue)/push"))
    }

    public static func removePush(of device: DeviceID) -> APIRoute {
        APIRoute("DELETE", setPush(of: device).target)
    }

    public static func findUser(name: Bytes) -> APIRoute {
        APIRoute("GET", writing("/v1/users?name=") { Query.write(name, into: &$0) })
    }

    public static func findUsers(startingWith text: Bytes) -> APIRoute {
        APIRoute("GET", writing("/v1/users?q=") { Query.write(text, into: &$0) })
    }

    public static func findUsers(matching text: Bytes, cursor: Bytes?) -> APIRoute {
        let target = writing("/v1/users?q=") { writer in
            Query.write(text, into: &writer)
            guard let cursor else { return }
            writer.writeRaw("&cursor=")
            Query.write(cursor, into: &writer)
        }
        return APIRoute("GET", target)
    }

    public static func user(_ user: UserID) -> APIRoute { about(user, "GET", "/v1/users/") }
    public static func block(_ user: UserID) -> APIRoute { about(user, "PUT", "/v1/blocks/") }
    public static func unblock(_ user: UserID) -> APIRoute { about(user, "DELETE", "/v1/blocks/") }

    /// Declines all chat requests from one sender.
    public static func declineRequests(from sender: UserID) -> APIRoute {
        about(sender, "DELETE", "/v1/requests/")
    }

    public static func chats(cursor: Bytes?, limit: Int) -> APIRoute {
        APIRoute(
            "GET",
            writing("/v1/chats?limit=") { writer in
                writer.writeDigits(UInt64(limit))
                guard let cursor else { return }
                writer.writeRaw("&cursor=")
                Query.write(cursor, into: &writer)
            })
    }

    public static func chat(_ chat: ChatID) -> APIRoute { part("GET", of: chat, "") }
    public static func members(_ chat: ChatID) -> APIRoute { part("GET", of: chat, "/members") }
    public static func accept(_ chat: ChatID) -> APIRoute { part("POST", of: chat, "/accept") }
    public static func decline(_ chat: ChatID) -> APIRoute { part("POST", of: chat, "/decline") }
    public static func bans(_ chat: ChatID) -> APIRoute { part("GET", of: chat, "/bans") }

    public static func putMember(_ chat: ChatID, _ user: UserID) -> APIRoute {
        part("PUT", of: chat, "/members/") { $0.writeDigits(user.rawValue) }
    }

    public static func removeMember(_ chat: ChatID, _ user: UserID) -> APIRoute {
        part("DELETE", of: chat, "/members/") { $0.writeDigits(user.rawValue) }
    }

    public static func ban(_ chat: ChatID, _ user: UserID) -> APIRoute {
        APIRoute("DELETE", writing(removeMember(chat, user).target) { $0.writeRaw("?ban=true") })
    }

    public static func liftBan(_ chat: ChatID, _ user: UserID) -> APIRoute {
        part("DELETE", of: chat, "/bans/") { $0.writeDigits(user.rawValue) }
    }

    public static func postMessage(_ chat: ChatID) -> APIRoute {
        part("POST", of: chat, "/messages")
    }

    public static func messages(
        _ chat: ChatID, _ position: PagePosition, limit: Int
    ) -> APIRoute {
        part("GET", of: chat, "/messages?limit=") { writer in
            writer.writeDigits(UInt64(limit))
            switch position {
            case .newest: break
            case .after(let sequence): writer.writePosition("&after=", sequence)
            case .before(let sequence): writer.writePosition("&before=", sequence)
            case .around(let sequence): writer.writePosition("&at=", sequence)
            }
        }
    }

    /// A page of messages only, without edits, reactions, changes of members and other entries.
    public static func onlyMessages(
        _ chat: ChatID, _ position: PagePosition, limit: Int
    ) -> APIRoute {
        let page = messages(chat, position, limit: limit)
        return APIRoute("GET", writing(page.target) { $0.writeRaw("&only=messages") })
    }

    /// The route whose path is `start`, followed by the user's id.
    private static func about(_ user: UserID, _ method: String, _ start: Bytes) -> APIRoute {
        APIRoute(method, writing(start) { $0.writeDigits(user.rawValue) })
    }

    /// The route whose path is `/v1/chats/{id}`, followed by `rest` and by what `write` appends.
    private static func part(
        _ method: String, of chat: ChatID, _ rest: Bytes,
        _ write: (inout ByteWriter) -> Void = { _ in }
    ) -> APIRoute {
        APIRoute(
            method,
            writing("/v1/chats/") { writer in
                writer.writeDigits(chat.rawValue)
                writer.writeRaw(rest)
                write(&writer)
            })
    }

    private static func writing(
        _ start: Bytes, _ write: (inout ByteWriter) -> Void
    ) -> Bytes {
        var writer = ByteWriter(reserving: 48)
        writer.writeRaw(start)
        write(&writer)
        return writer.take()
    }
}

extension APIRoute: CustomStringConvertible {
    public var description: String { "\(method) \(target)" }
}

extension ByteWriter {
    fileprivate mutating func writePosition(_ name: Bytes, _ sequence: SequenceNumber) {
        writeRaw(name)
        writeDigits(sequence.rawValue)
    }
}
