public import Base

extension JSONObject {
    /// The claim with this name, or else the nested claim at a path such as `realm_access.roles`.
    /// The whole name is tried first, because names such as URLs contain dots themselves.
    public func claim(at path: String) -> JSONValue? {
        if let value = self[path] { return value }
        for dot in path.indices where path[dot] == "." {
            let inner = self[String(path[..<dot])]?.object
            if let value = inner?.claim(at: String(path[dot...].dropFirst())) { return value }
        }
        return nil
    }
}
