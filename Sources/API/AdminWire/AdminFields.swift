import Base

/// Reads the fields of one JSON object. Errors name the field. A null counts as absent.
struct AdminFields {
    let object: JSONObject

    init(_ value: JSONValue, of what: String) throws(AdminFailure) {
        guard let object = value.object else {
            throw .invalidField(what, expected: "an object")
        }
        self.object = object
    }

    func value(_ name: StaticString) -> JSONValue? {
        guard let value = object[name], !value.isNull else { return nil }
        return value
    }

    func text(_ name: StaticString) throws(AdminFailure) -> String {
        guard let text = value(name)?.string else {
            throw .invalidField("\(name)", expected: "a string")
        }
        return text
    }

    func textIfAny(_ name: StaticString) throws(AdminFailure) -> String? {
        value(name) == nil ? nil : try text(name)
    }

    func flag(_ name: StaticString) throws(AdminFailure) -> Bool {
        guard let flag = value(name)?.bool else {
            throw .invalidField("\(name)", expected: "true or false")
        }
        return flag
    }

    func number<Number: FixedWidthInteger>(
        _ name: StaticString, _ type: Number.Type = Number.self
    ) throws(AdminFailure) -> Number {
        guard let integer = value(name)?.integer, let number = Number(exactly: integer) else {
            throw .invalidField("\(name)", expected: "an integer of its range")
        }
        return number
    }

    func double(_ name: StaticString) throws(AdminFailure) -> Double {
        guard let double = value(name)?.double else {
            throw .invalidField("\(name)", expected: "a number")
        }
        return double
    }

    /// Reads milliseconds since 1970. They must be below 2^53, up to which JSON numbers are exact.
    func time(_ name: StaticString) throws(AdminFailure) -> WallTime {
        guard let milliseconds = value(name)?.integer, (0..<1 << 53).contains(milliseconds) else {
            throw .invalidField("\(name)", expected: "milliseconds since 1970")
        }
        return WallTime(milliseconds: milliseconds)
    }

    /// Decodes the nested object in a field.
    func shape<Shape: AdminShape>(_ name: StaticString) throws(AdminFailure) -> Shape {
        try Shape(from: value(name) ?? .null)
    }

    /// Reads an id that is encoded as a number, such as that of a node or a replica group.
    func numbered<ID: Identifier>(
        _ name: StaticString, _ type: ID.Type = ID.self
    ) throws(AdminFailure) -> ID {
        ID(rawValue: try number(name))
    }

    func numberedIfAny<ID: Identifier>(
        _ name: StaticString, _ type: ID.Type = ID.self
    ) throws(AdminFailure) -> ID? {
        value(name) == nil ? nil : try numbered(name)
    }

    /// Reads an id that is encoded as a string of digits: that of a user, a chat, a device or an
    /// incarnation.
    func named<ID: Identifier>(
        _ name: StaticString, _ type: ID.Type = ID.self
    ) throws(AdminFailure) -> ID {
        guard let id = ID(digits: try text(name)) else {
            throw .invalidField("\(name)", expected: "a string of decimal digits")
        }
        return id
    }

    func namedIfAny<ID: Identifier>(
        _ name: StaticString, _ type: ID.Type = ID.self
    ) throws(AdminFailure) -> ID? {
        value(name) == nil ? nil : try named(name)
    }

    /// False if the field is absent.
    func flagIfAny(_ name: StaticString) throws(AdminFailure) -> Bool {
        value(name) == nil ? false : try flag(name)
    }

    /// Empty if the field is absent.
    func listIfAny<Shape: AdminShape>(
        _ name: StaticString, of type: Shape.Type = Shape.self
    ) throws(AdminFailure) -> [Shape] {
        value(name) == nil ? [] : try list(name)
    }

    /// Reads a list of ids that are encoded as numbers; empty if the field is absent.
    func idsIfAny<ID: Identifier>(_ name: StaticString) throws(AdminFailure) -> [ID] {
        guard let value = value(name) else { return [] }
        let numbers = value.array?.map { $0.integer.flatMap { ID.RawValue(exactly: $0) } }
        guard let numbers, !numbers.contains(nil) else {
            throw .invalidField("\(name)", expected: "a list of numbers")
        }
        return numbers.compactMap { $0 }.map { ID(rawValue: $0) }
    }

    /// Empty if the field is absent.
    func textsIfAny(_ name: StaticString) throws(AdminFailure) -> [String] {
        guard let value = value(name) else { return [] }
        guard let texts = value.array?.map(\.string), !texts.contains(nil) else {
            throw .invalidField("\(name)", expected: "a list of strings")
        }
        return texts.compactMap { $0 }
    }

    /// Reads a 64-bit hash, which is written as 16 hexadecimal digits.
    func digest(_ name: StaticString) throws(AdminFailure) -> UInt64 {
        guard let bytes = HexDigits.decode(try text(name)), bytes.count == 8 else {
            throw .invalidField("\(name)", expected: "16 hexadecimal digits")
        }
        return bytes.withUnsafeBytes { $0.reduce(0) { $0 << 8 | UInt64($1) } }
    }

    func digestIfAny(_ name: StaticString) throws(AdminFailure) -> UInt64? {
        value(name) == nil ? nil : try digest(name)
    }

    func choice<Choice: RawRepresentable & CaseIterable>(
        _ name: StaticString, _ type: Choice.Type = Choice.self
    ) throws(AdminFailure) -> Choice where Choice.RawValue == String {
        guard let choice = Choice(rawValue: try text(name)) else {
            let known = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalidField("\(name)", expected: "one of \(known)")
        }
        return choice
    }

    func choice<Choice: JSONNamed>(
        _ name: StaticString, _ type: Choice.Type = Choice.self
    ) throws(AdminFailure) -> Choice {
        guard let choice = Choice(jsonName: try text(name)) else {
            throw .invalidField("\(name)", expected: "one of \(Choice.jsonNames)")
        }
        return choice
    }

    func list<Shape: AdminShape>(
        _ name: StaticString, of type: Shape.Type = Shape.self
    ) throws(AdminFailure) -> [Shape] {
        try Shape.list(from: value(name), named: "\(name)")
    }
}

extension JSONWriter {
    /// Writes the id as a number.
    mutating func member(_ key: StaticString, numbered id: some Identifier) {
        member(key, UInt64(id.rawValue))
    }

    /// Writes the id as a number, or null for nil.
    mutating func member(_ key: StaticString, numbered id: (some Identifier)?) {
        self.key(key)
        if let id { value(UInt64(id.rawValue)) } else { null() }
    }

    /// Writes the id as a string of digits.
    mutating func member(_ key: StaticString, named id: some Identifier) {
        member(key, id.digits)
    }

    mutating func member(_ key: StaticString, shape: some AdminShape) {
        self.key(key)
        shape.write(into: &self)
    }

    public mutating func member(_ key: StaticString, ids: [some Identifier]) {
        self.key(key)
        beginArray()
        for id in ids { value(UInt64(id.rawValue)) }
        endArray()
    }

    mutating func member(_ key: StaticString, texts: [String]) {
        self.key(key)
        beginArray()
        for text in texts { value(text) }
        endArray()
    }

    mutating func member(_ key: StaticString, digest: UInt64) {
        self.key(key)
        hexDigits(digest)
    }

    mutating func member(_ key: StaticString, _ list: [some AdminShape]) {
        self.key(key)
        self.list(list)
    }
}
