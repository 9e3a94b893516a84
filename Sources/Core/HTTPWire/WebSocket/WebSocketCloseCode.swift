/// The codes that a close frame may contain (RFC 6455 §7.4 and the IANA registry).
public enum WebSocketCloseCode {
    /// Whether a close frame may contain `code`.
    ///
    /// 1004 is reserved. 1005, 1006 and 1015 are for local use only. The other codes below 3000 are
    /// not assigned, and codes above 4999 do not exist.
    public static func mayBeSent(_ code: UInt16) -> Bool {
        switch code {
        case 1000...1003, 1007...1014, 3000...4999: true
        default: false
        }
    }
}
