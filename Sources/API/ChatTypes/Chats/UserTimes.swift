public import Base

/// A map from some users of a chat to a time, such as the time until which each may not write.
public struct UserTimes: Hashable, Sendable {
    private struct Item: Hashable, Sendable {
        let user: UserID
        var time: WallTime
    }

    /// Ascending by user.
    private var items: [Item] = []

    public init() {}

    public var count: Int { items.count }
    public var isEmpty: Bool { items.isEmpty }
    /// Ascending by user.
    public var all: [(user: UserID, time: WallTime)] { items.map { ($0.user, $0.time) } }

    public subscript(user: UserID) -> WallTime? {
        get {
            let (index, isFound) = place(of: user)
            return isFound ? items[index].time : nil
        }
        set {
            let (index, isFound) = place(of: user)
            switch (newValue, isFound) {
            case (let time?, true): items[index].time = time
            case (let time?, false): items.insert(Item(user: user, time: time), at: index)
            case (nil, true): items.remove(at: index)
            case (nil, false): break
            }
        }
    }

    public mutating func removeAll(where isOver: (UserID, WallTime) -> Bool) {
        items.removeAll { isOver($0.user, $0.time) }
    }

    private func place(of user: UserID) -> (index: Int, isFound: Bool) {
        let index = items.indices.lowerBound { items[$0].user < user }
        return (index, index < items.count && items[index].user == user)
    }
}

extension UserTimes: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: items.count)
        for item in items {
            writer.writeVarint(item.user.rawValue)
            writer.writeVarint(signed: item.time.milliseconds)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let user = UserID(try reader.readVarint())
            try reader.expect(items.last.map { $0.user < user } ?? true, "order of users")
            let time = WallTime(milliseconds: try reader.readSignedVarint())
            items.append(Item(user: user, time: time))
        }
    }
}
