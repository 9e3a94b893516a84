import ChatSchema
public import ChatWire
public import MessageWire

// What the gateway must know about single operations, whose types it cannot see.
extension Operation {
    /// Over HTTP, a user's messages take a shorter path without the operation.
    public static var postsMessage: Bool { self == PostMessage.self }
    /// The response depends on the request's conditional headers.
    public static var downloads: Bool { self == GetAttachment.self }
    public static var needsLogInTerms: Bool {
        self == OpenSession.self || self == RefreshSession.self
    }

    /// The positions that the call moves; nil for all other calls.
    public static func mark(in request: OperationRequest) throws(ErrorReport) -> Mark? {
        self == PutMarks.self ? try PutMarks(request).mark : nil
    }

    /// The fields of the body that will have no effect. The request keeps its parsed body.
    public static func ignoredFields(in request: inout OperationRequest) -> [String] {
        guard !request.body.isEmpty, namesIgnoredFields, let body = request.body.parse() else {
            return []
        }
        return unavailableFields(for: request).filter { request.body[$0] != nil }
            + contract.unreadFields(in: body).names
    }
}

extension RequestBody {
    /// The same as `ignoredFields` for a message that takes the shorter path.
    public mutating func ignoredFieldsOfMessage() -> [String] {
        parse().map { PostMessage.contract.unreadFields(in: $0).names } ?? []
    }
}
