import Base

// Writes the values of the client protocol. Ids are strings in JSON; `seq` numbers and times are
// numbers.
extension JSONWriter {
    mutating func member(_ key: StaticString, _ id: some Identifier) {
        self.key(key)
        digits(UInt64(id.rawValue))
    }

    /// A list of objects, whose members `body` writes.
    mutating func objects<Element>(
        _ name: StaticString, _ elements: [Element], _ body: (inout JSONWriter, Element) -> Void
    ) {
        key(name)
        beginArray()
        for element in elements {
            beginObject()
            body(&self, element)
            endObject()
        }
        endArray()
    }

    mutating func member(_ key: StaticString, _ sequence: SequenceNumber) {
        member(key, sequence.rawValue)
    }

    mutating func member(_ key: StaticString, ifAny sequence: SequenceNumber?) {
        if let sequence { member(key, sequence.rawValue) }
    }

    mutating func member(_ key: StaticString, _ time: WallTime) {
        member(key, time.milliseconds)
    }

    mutating func member(_ key: StaticString, _ id: ClientMessageID) {
        self.key(key)
        id.withText { value($0) }
    }

    /// A value that is JSON already; omitted if nil.
    mutating func member(_ key: StaticString, document: Bytes?) {
        guard let document else { return }
        self.key(key)
        raw(document)
    }

    /// Omitted if false.
    mutating func member(_ key: StaticString, ifTrue flag: Bool) {
        if flag { member(key, flag) }
    }

    /// A list of ids; omitted if empty.
    mutating func members(_ key: StaticString, _ ids: [some Identifier]) {
        if !ids.isEmpty { members(key, ifAny: ids) }
    }

    /// A list of ids, also an empty one.
    mutating func members(_ key: StaticString, ifAny ids: [some Identifier]?) {
        guard let ids else { return }
        self.key(key)
        beginArray()
        for id in ids { digits(UInt64(id.rawValue)) }
        endArray()
    }
}

extension JSONWriter {
    /// Writes the last members of a page: the `cursor` of the next page, and `done`, which is true
    /// if there is no next page.
    mutating func endPage(cursor: String?) {
        member("cursor", ifAny: cursor)
        member("done", cursor == nil)
    }

    /// A list of strings; omitted if empty.
    mutating func members(_ key: StaticString, _ texts: [String]) {
        if texts.isEmpty { return }
        self.key(key)
        beginArray()
        for text in texts { value(text) }
        endArray()
    }
}
