import Testing
import Base

@Suite("MD5")
struct MD5Tests {
    // Source: RFC 1321 §A.5.
    @Test(
        "has the published digests",
        arguments: [
            ("", "d41d8cd98f00b204e9800998ecf8427e"),
            ("a", "0cc175b9c0f1b6a831c399e269772661"),
            ("abc", "900150983cd24fb0d6963f7d28e17f72"),
            ("message digest", "f96b697d7cb7938d525a2f31aaf161d0"),
            ("abcdefghijklmnopqrstuvwxyz", "c3fcd3d76192e4007dfb496cca67e13b"),
            (
                "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789",
                "d174ab98d277d9f5a5611c2c9f419d9f"
            ),
            (
                "1234567890123456789012345678901234567890"
                    + "1234567890123456789012345678901234567890",
                "57edf4a22be3c955ac49da2e2107b67a"
            ),
        ])
    func published(message: String, hex: String) {
        #expect(HexDigits.encode(MD5.digest(of: Bytes(message))) == hex)
    }

    @Test("does not depend on how the message is divided", arguments: [1, 63, 64, 65, 130])
    func pieces(size: Int) {
        let message = Bytes(Array(0..<200))
        var hash = MD5()
        for start in stride(from: 0, to: message.count, by: size) {
            hash.update(message.slice(start..<min(message.count, start + size)))
        }
        #expect(hash.finish() == MD5.digest(of: message))
    }

    @Test("does not depend on the message's offset in its buffer")
    func slices() {
        let whole = Bytes("..message digest..")
        #expect(
            MD5.digest(of: whole.slice(2..<16)) == MD5.digest(of: Bytes("message digest")))
    }
}
