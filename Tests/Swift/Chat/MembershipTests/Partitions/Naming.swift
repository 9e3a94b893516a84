import Base
import ChatTypes
import Membership
import MembershipWire

/// Describes values with ids numbered by their first appearance. Two systems that give out other
/// ids get the same texts.
struct Naming {
    private(set) var users: [UserID] = []
    private(set) var chats: [ChatID] = []
    private(set) var devices: [DeviceID] = []

    mutating func text(_ value: Any) -> String {
        switch value {
        case let user as UserID: return Self.name(user, user.rawValue, "u", &users)
        case let chat as ChatID: return Self.name(chat, chat.rawValue, "c", &chats)
        case let device as DeviceID: return Self.name(device, device.rawValue, "d", &devices)
        case is LogIndex, is PartitionID: return ""
        case let bytes as Bytes: return "\(bytes.text ?? "\(bytes.array)")"
        case let name as String:
            // An account without a name is called after its id.
            guard name.hasPrefix("~"), let id = UInt64(name.dropFirst()) else { return name }
            return "~" + text(UserID(id))
        case let updates as [UserUpdate]:
            return "\(updates.filter { !$0.tellsOfRequest }.map { text($0) }.sorted())"
        case let list as UserChatList:
            let settings = zip(list.settings, list.values).map { text($0) + text($1) }.sorted()
            return "list \(list.position) \(list.count) \(settings) \(text(list.updates))"
        default: return text(of: Mirror(reflecting: value), value)
        }
    }

    private mutating func text(of mirror: Mirror, _ value: Any) -> String {
        guard !mirror.children.isEmpty else { return "\(value)" }
        var parts = mirror.children.map { text($0.value) }
        if mirror.displayStyle == .collection, Self.followsIDs(value) { parts.sort() }
        let label = mirror.displayStyle == .enum ? mirror.children.first?.label ?? "" : ""
        return "\(label)(\(parts.joined(separator: " ")))"
    }

    /// Whether the order of a list depends on the ids of chats, or on when cross-partition commands
    /// arrive.
    private static func followsIDs(_ list: Any) -> Bool {
        list is [ChatID] || list is [ListedChat] || list is [ClearedChat]
            || list is [ServerKey] || list is [MembershipEffect]
    }

    private static func name<ID: Equatable>(
        _ id: ID, _ number: UInt64, _ letter: String, _ known: inout [ID]
    ) -> String {
        guard (1..<KnownIDs.nobody).contains(number) else { return "\(letter)#\(number)" }
        if !known.contains(id) { known.append(id) }
        return "\(letter)\(known.firstIndex(of: id) ?? 0)"
    }

    /// The ids that `other` has in the places of these.
    func translate(_ known: KnownIDs, to other: Naming) -> KnownIDs {
        func map<ID: Equatable>(_ ids: [ID], _ own: [ID], _ others: [ID]) -> [ID] {
            ids.compactMap { own.firstIndex(of: $0) }.map { others[$0] }
        }
        return KnownIDs(
            users: map(known.users, users, other.users),
            chats: known.chats.map { map($0, chats, other.chats) },
            devices: known.devices.map { map($0, devices, other.devices) }, access: known.access)
    }
}

extension UserUpdate {
    /// Only a user of another group than her new chat gets an update for its request.
    var tellsOfRequest: Bool {
        if case .settings(_, let new) = self { new.request?.isDeclined == false } else { false }
    }
}
