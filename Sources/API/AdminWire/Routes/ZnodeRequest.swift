/// A request for a znode's stat, and optionally its data or children.
public struct ZnodeRequest: AdminInput {
    /// What to return together with the stat.
    public enum Part: String, CaseIterable, Hashable, Sendable {
        case stat
        case data
        case children
    }

    /// The path as the client sent it. The node that answers checks it.
    public var path: String
    public var part: Part

    public init(_ part: Part, of path: String) {
        self.path = path
        self.part = part
    }

    public var parts: AdminParts {
        AdminParts(query: "show=\(part.rawValue)&path=\(PercentText.encode(path))")
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        let texts = PercentText.parameters(in: parts.query)
        guard let path = texts["path"] else {
            throw .invalidField("path", expected: "in the query")
        }
        guard let part = texts["show"].flatMap({ Part(rawValue: $0) }) else {
            let known = Part.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalidField("show", expected: "one of \(known) in the query")
        }
        self.init(part, of: path)
    }
}
