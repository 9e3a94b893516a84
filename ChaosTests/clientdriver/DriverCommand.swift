/// One line of the input.
struct DriverCommand: Decodable, Sendable {
    let op: String
    let urls: [String]?
    let name: String?
    let password: String?
    let folder: String?
    let login: String?
    let authority: String?
    let chat: String?
    let seq: UInt64?
    let text: String?
    let texts: [String]?
}

/// One line of the output.
struct DriverAnswer: Encodable, Sendable {
    struct Row: Encodable, Sendable {
        let unread: UInt64
        let request: Bool
        let declined: Bool
    }

    struct Message: Encodable, Sendable {
        let seq: UInt64
        let text: String
    }

    struct Unsent: Encodable, Sendable {
        let text: String
        let refusal: String?
    }

    var error: String?
    var status: String?
    var rows: [String: Row] = [:]
    var messages: [Message] = []
    var unsent: [Unsent] = []
    var problems: [String] = []
}
