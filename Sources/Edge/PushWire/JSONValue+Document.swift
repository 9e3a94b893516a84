import Base

extension JSONValue {
    /// Nil if the bytes are not JSON. The parser's error is dropped, because it could show a byte
    /// of a secret.
    init?(document: Bytes) {
        do throws(JSONFailure) {
            self = try JSONValue.parse(document)
        } catch {
            return nil
        }
    }
}
