import Base
import SystemIO

/// The name of a file in a zip file. Windows writes it in its local code page, and does not say in
/// which. Source: PKWARE's APPNOTE.TXT §4.4.4 and §4.6.9.
struct ZipName {
    static let advice: String =
        "The names in this zip file are not Unicode: give their code page, such as"
        + " --encoding CP850 for Western Europe, CP866 for Russian or CP932 for Japanese"
    private static let unicodeFlag = 1 << 11
    /// The id of the extra field that has a UTF-8 copy of the name. It consists of a version byte
    /// (1), the CRC-32 of the ordinary name, and the text.
    private static let unicodeField = 0x7075

    private let bytes: Bytes
    /// The name, if it is ASCII or marked as Unicode; nil if it depends on a code page.
    private var certainText: String?

    /// Whether the name is in a code page. A missing Unicode flag is not enough for that, because
    /// Slack writes UTF-8 without the flag.
    var isLegacy: Bool { certainText == nil && bytes.text == nil }

    init(_ bytes: Bytes, flags: Int, extra: Bytes) throws(ExportFailure) {
        self.bytes = bytes
        let isASCII = bytes.withUnsafeBytes { $0.allSatisfy { $0 < 0x80 } }
        if isASCII || flags & Self.unicodeFlag != 0 { certainText = bytes.text }
        let field = extra.zipField(Self.unicodeField)
        guard field.count > 5, field[0] == 1, let text = field.suffix(from: 5).text else { return }
        // The checksum differs if a program has renamed the file without knowing this field.
        let checksum = try Inflater.forZipFile().checksum(of: bytes, after: 0)
        if checksum == field.number(at: 1, 4) { certainText = text }
    }

    /// Decodes the name with `transcoder`, or else as UTF-8. Nil if it is not in that encoding.
    func text(with transcoder: Transcoder?) -> String? {
        if let certainText { return certainText }
        guard let transcoder else { return bytes.text }
        let text: String? = Bytes(transcoder.convert(bytes).array + transcoder.finish().array).text
        return transcoder.unfinished.isEmpty ? text : nil
    }
}
