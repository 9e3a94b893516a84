internal import Base
internal import ChatTypes

/// What edits and a deletion have made of one message.
struct AmendedState: Hashable, Sendable {
    var isDeleted = false
    /// The newest edit. It has the present text.
    var edit: SequenceNumber?
    /// The newest edits that give each field. Without one the message's own field holds.
    var dataEdit: SequenceNumber?
    var mentionsEdit: SequenceNumber?
    var mentionsAllEdit: SequenceNumber?
    var attachmentsEdit: SequenceNumber?

    /// Takes the next amendment of the message.
    mutating func follow(_ record: AmendmentRecord) {
        switch record.amendment.action {
        case .delete: isDeleted = true
        case .edit:
            edit = record.seq
            if record.hasData { dataEdit = record.seq }
            if record.fields.contains(.mentions) { mentionsEdit = record.seq }
            if record.fields.contains(.mentionsAll) { mentionsAllEdit = record.seq }
            if record.fields.contains(.attachments) { attachmentsEdit = record.seq }
        case .react, .pin: break
        }
    }
}

extension AmendedState: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(isDeleted)
        for seq in [edit, dataEdit, mentionsEdit, mentionsAllEdit, attachmentsEdit] {
            writer.writeVarint(seq?.rawValue ?? 0)
            // The others are edits too.
            if edit == nil { break }
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        func readEdit() throws(DecodeFailure) -> SequenceNumber? {
            let number = try reader.readVarint()
            return number == 0 ? nil : SequenceNumber(number)
        }
        self.init(isDeleted: try reader.readBool())
        edit = try readEdit()
        guard edit != nil else { return }
        (dataEdit, mentionsEdit) = (try readEdit(), try readEdit())
        (mentionsAllEdit, attachmentsEdit) = (try readEdit(), try readEdit())
    }
}

/// What all amendments have made of one message. It does not grow with their number.
struct AmendmentSummary: Hashable, Sendable {
    var state = AmendedState()
    var reactions = StandingReactions()
    @OnHeap var thread: MessageThread?

    /// About what it takes in a run.
    var bytesEstimate: Int { reactions.bytesEstimate + (thread?.bytesEstimate ?? 0) }

    /// Takes the next amendment of the message.
    mutating func follow(_ record: AmendmentRecord) {
        state.follow(record)
        switch record.amendment.action {
        case .react(let emoji, let isOn): reactions.set(emoji, of: record.user, isOn: isOn)
        case .delete: reactions = StandingReactions()
        case .edit, .pin: break
        }
    }
}

extension AmendmentSummary: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(addition: thread)
        writer.write(state, reactions)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        thread = try reader.readAddition()
        (state, reactions) = try reader.readFields()
    }
}
