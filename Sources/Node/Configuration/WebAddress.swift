/// An address as browsers write it: `https://n1.chat.example:8443/chat`.
struct WebAddress {
    /// The address, without a slash at its end.
    let text: String
    let hasPath: Bool

    init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count >= 3, parts[0] == "http:" || parts[0] == "https:", parts[1].isEmpty,
            !parts[2].isEmpty,
            text.utf8.allSatisfy({ byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"),
                    UInt8(ascii: "_"), UInt8(ascii: ":"), UInt8(ascii: "/"), UInt8(ascii: "["),
                    UInt8(ascii: "]"), UInt8(ascii: "~"):
                    true
                default: false
                }
            })
        else { return nil }
        let path = parts.count > 3 ? parts[3].split(separator: "/") : []
        hasPath = !path.isEmpty
        self.text = ([parts[0], "", parts[2]] + path).joined(separator: "/")
    }
}
