import ChatSchema
public import ChatWire
public import MessageWire

// The types of the operations are internal to this module. These members tell the gateway the
// little that it must know about particular operations.
extension Operation {
    /// Whether this call posts a message. For a user's HTTP request, the gateway then takes a
    /// faster path without the operation.
    public static var postsMessage: Bool { self == PostMessage.self }
    /// Whether this call downloads an attachment, and so obeys conditional headers.
    public static var downloads: Bool { self == GetAttachment.self }
    /// Whether this call is a log-in or a refresh. The gateway must then fill in
    /// `OperationRequest.logInTerms`, with the client's IP address for example.
    public static var needsLogInTerms: Bool {
        self == OpenSession.self || self == RefreshSession.self
    }

    /// The delivered and read positions that a `PUT` of marks sets; nil for all other calls.
    public static func mark(in request: OperationRequest) throws(ErrorReport) -> Mark? {
        self == PutMarks.self ? try PutMarks(request).mark : nil
    }

    /// The fields of the body that will have no effect. This parses the body, and stores the result
    /// in `request` for later readers.
    public static func ignoredFields(in request: inout OperationRequest) -> [String] {
        guard !request.body.isEmpty, namesIgnoredFields, let body = request.body.parse() else {
            return []
        }
        return unavailableFields(for: request).filter { request.body[$0] != nil }
            + contract.unreadFields(in: body).names
    }
}

extension RequestBody {
    /// Like `ignoredFields`, for a message that the gateway posts without an operation.
    public mutating func ignoredFieldsOfMessage() -> [String] {
        parse().map { PostMessage.contract.unreadFields(in: $0).names } ?? []
    }
}
