public import Base

extension JSONObject {
    /// The claim with this name, or else the one inside objects that a path such as
    /// `realm_access.roles` names. Names may have dots themselves, as those that are URLs do.
    public func claim(at path: String) -> JSONValue? {
        if let value = self[path] { return value }
        for dot in path.indices where path[dot] == "." {
            let inner = self[String(path[..<dot])]?.object
            if let value = inner?.claim(at: String(path[dot...].dropFirst())) { return value }
        }
        return nil
    }
}
