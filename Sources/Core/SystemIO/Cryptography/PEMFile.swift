import Base

/// The blocks of a file in PEM (RFC 7468), however an editor or a shell has saved it.
///
/// PEM is ASCII. So the reader drops all zero bytes and all bytes that are not ASCII. That handles
/// UTF-16, byte-order marks, and files that were joined from parts in different encodings.
struct PEMFile {
    struct Block {
        let label: String
        /// Base64 without blanks.
        let body: [UInt8]

        /// Whether it is a key that needs a passphrase, in PKCS #8 or with the older `Proc-Type`
        /// header.
        var isEncrypted: Bool { label.hasPrefix("ENCRYPTED") || body.starts(with: "Proc".utf8) }

        /// The block as OpenSSL writes it.
        var text: [UInt8] {
            let lines = stride(from: 0, to: body.count, by: 64).flatMap {
                body[$0..<min($0 + 64, body.count)] + [UInt8(ascii: "\n")]
            }
            return Array("-----BEGIN \(label)-----\n".utf8) + lines
                + Array("-----END \(label)-----\n".utf8)
        }
    }

    private static let bytesMaximum = 16 << 20

    let blocks: [Block]

    /// - Parameter failure: the words with which an error message begins.
    init(_ path: String, failure: String) throws(TLSFailure) {
        let bytes: [UInt8]
        do throws(SystemCallFailure) {
            let file = try OpenFile(path, .read)
            bytes = try file.read(0..<min(try file.byteCount, Self.bytesMaximum + 1)).array
        } catch {
            throw TLSFailure(description: "\(failure): \(error.reason)", isMissing: error.isMissing)
        }
        try self.init(bytes: bytes, failure: failure)
    }

    init(bytes: [UInt8], failure: String) throws(TLSFailure) {
        guard bytes.count <= Self.bytesMaximum else {
            throw TLSFailure(description: "\(failure): it has over \(Self.bytesMaximum) bytes")
        }
        blocks = try Self.blocks(in: bytes.filter { (1..<128).contains($0) }, failure: failure)
        // A file in DER begins with 0x30, the tag of an ASN.1 sequence.
        if blocks.isEmpty, bytes.first == 0x30 {
            throw TLSFailure(
                description: "\(failure): it is binary (DER or PKCS #12): convert it with openssl")
        }
    }

    private static func blocks(in text: [UInt8], failure: String) throws(TLSFailure) -> [Block] {
        var blocks: [Block] = []
        var open: (label: String, body: [UInt8])?
        // Base64 contains no dash, so splitting at dashes works even if the line ends were lost.
        let parts = text.split(separator: UInt8(ascii: "-"))
        for (before, part) in zip([nil] + parts.map(Optional.some), parts) {
            let followsDashes = part.startIndex - (before?.endIndex ?? 0) >= 5
            if followsDashes, part.starts(with: "BEGIN ".utf8) {
                guard open == nil else { break }
                open = (String(decoding: part.dropFirst(6), as: UTF8.self), [])
            } else if followsDashes, part.starts(with: "END ".utf8), let (label, body) = open {
                guard !body.contains(UInt8(ascii: "\\")) else {
                    throw TLSFailure(description: "\(failure): it has \\n in place of line ends")
                }
                blocks.append(Block(label: label, body: body))
                open = nil
            } else {
                open?.body += part.filter { $0 > UInt8(ascii: " ") }
            }
        }
        guard open == nil else {
            throw TLSFailure(
                description: "\(failure): block \(blocks.count + 1) is cut off before its END line")
        }
        return blocks
    }
}
