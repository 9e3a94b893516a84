internal import Base
internal import MembershipWire

/// The latest changes that are private to one user, such as muting a chat. They are kept so that
/// the user's devices can fetch them after being offline.
struct UserUpdates: Sendable {
    private(set) var all: [(index: LogIndex, update: UserUpdate)] = []
    /// Updates up to this log index may have been dropped.
    private(set) var forgottenThrough = LogIndex.zero

    /// The update replaces an earlier one about the same thing. Otherwise a full list drops its
    /// oldest.
    mutating func add(_ update: UserUpdate, at index: LogIndex) {
        let subject = update.subject
        if let present = all.firstIndex(where: { $0.update.subject == subject }) {
            all.remove(at: present)
        } else if all.count == MembershipBounds.updatesMaximum {
            forgottenThrough = all.removeFirst().index
        }
        all.reserveOneMore()
        all.append((index, update))
    }

    /// Drops the update at this place in `all`, and all that are no newer. A device that has missed
    /// it then loads its lists anew.
    mutating func forget(through place: Int) {
        let last: LogIndex = all[place].index
        forgottenThrough = max(forgottenThrough, last)
        all = all.filter { $0.index > last }
    }

    /// The updates after `index`, in order; nil if some may be missing.
    func after(_ index: LogIndex) -> [UserUpdate]? {
        guard index >= forgottenThrough else { return nil }
        return all[all.indices.lowerBound { all[$0].index <= index }...].map(\.update)
    }
}

extension UserUpdates: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(forgottenThrough)
        writer.writeList(all) { $0.write($1.index, $1.update) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        forgottenThrough = try reader.read()
        all = try reader.readList { (reader) throws(DecodeFailure) in
            (index: try reader.read(), update: try reader.read())
        }
        try reader.expect(all.count <= MembershipBounds.updatesMaximum, "updates of a user")
    }
}
