internal import Base

/// A list of a user's direct chats that other membership groups store. Its key is a chat's other
/// member, the peer. An empty list takes only the memory of one pointer.
struct DirectChats: Sendable {
    /// Ascending by peer.
    private(set) var all: [(peer: UserID, chat: ChatID)] = []

    init() {}

    subscript(peer: UserID) -> ChatID? {
        get {
            let place = all.indices.lowerBound { all[$0].peer < peer }
            return place < all.count && all[place].peer == peer ? all[place].chat : nil
        }
        set {
            let place = all.indices.lowerBound { all[$0].peer < peer }
            if place < all.count, all[place].peer == peer { all.remove(at: place) }
            if let newValue { all.insert((peer, newValue), at: place) }
        }
    }

    /// The chats with these ids, ascending by peer.
    func within(_ ids: Range<ChatID>) -> [(peer: UserID, chat: ChatID)] {
        all.filter { ids.contains($0.chat) }
    }

    func peer(in chat: ChatID) -> UserID? { all.first { $0.chat == chat }?.peer }

    mutating func remove(_ chat: ChatID) {
        if let peer = peer(in: chat) { self[peer] = nil }
    }
}

extension DirectChats: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeList(all) { $0.write($1.peer, $1.chat) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        all = try reader.readList { (reader) throws(DecodeFailure) in
            (peer: try reader.read(), chat: try reader.read())
        }
        try reader.expect(
            zip(all, all.dropFirst()).allSatisfy { $0.peer < $1.peer }, "order of direct chats")
    }
}
