public import Base

/// The body of every unsuccessful response.
public struct AdminError: AdminShape, Error {
    /// One of the codes that the client protocol defines.
    public var code: String
    /// Tells people what is wrong and what to do.
    public var message: String
    /// The node that can carry out the request, if it is another one and known.
    public var leader: NodeID?

    public init(code: String, message: String, leader: NodeID? = nil) {
        self.code = code
        self.message = message
        self.leader = leader
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("code", code)
        json.member("message", message)
        if let leader { json.member("leader", numbered: leader) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "error")
        code = try fields.text("code")
        message = try fields.text("message")
        leader = try fields.numberedIfAny("leader")
    }
}
