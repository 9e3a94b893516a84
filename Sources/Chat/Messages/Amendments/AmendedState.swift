internal import Base
internal import ChatTypes

/// The combined effect of all edits and the deletion of one message.
struct AmendedState: Hashable, Sendable {
    var isDeleted = false
    /// The newest edit. It has the present text.
    var edit: SequenceNumber?
    /// For each further field of the message, such as the app's `data`, the newest edit that has
    /// set it. Nil if the message's own value still holds.
    var dataEdit: SequenceNumber?
    var mentionsEdit: SequenceNumber?
    var mentionsAllEdit: SequenceNumber?
    var attachmentsEdit: SequenceNumber?

    /// Applies the next amendment of the message: an edit, a deletion, a reaction or a pin.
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
            // If there is no edit, the remaining fields are nil too, and are not written.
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

/// The present state of one message after all its amendments: edits, deletion and reactions. It
/// also holds the message's thread. Its size does not depend on how often the message was amended.
struct AmendmentSummary: Hashable, Sendable {
    var state = AmendedState()
    var reactions = StandingReactions()
    @OnHeap var thread: MessageThread?

    /// Roughly its size in a history file.
    var bytesEstimate: Int { reactions.bytesEstimate + (thread?.bytesEstimate ?? 0) }

    /// Applies the next amendment of the message.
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
        // Without a thread this writes nothing, so the bytes are those of the formats before
        // threads.
        writer.write(addition: thread)
        writer.write(state, reactions)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        thread = try reader.readAddition()
        (state, reactions) = try reader.readFields()
    }
}
