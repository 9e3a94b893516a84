public import Base
import Glibc

/// One X.509 certificate. It never changes, so OpenSSL lets threads share it.
public final class TLSCertificate: @unchecked Sendable {
    private static let subjectBytesMaximum = 200

    private let library: OpenSSL
    let object: OpaquePointer
    /// Such as `/CN=chat.example`. OpenSSL escapes what is not printable ASCII.
    public let subject: String
    /// The period in which the certificate is valid.
    public let begin: WallTime
    public let end: WallTime

    /// Takes over one reference to `object`. Nil if its dates cannot be read.
    init?(_ library: OpenSSL, owning object: OpaquePointer) {
        var (begin, end) = (tm(), tm())
        guard library.splitTime(library.notBefore(object), &begin) == 1,
            library.splitTime(library.notAfter(object), &end) == 1
        else {
            library.freeCertificate(object)
            return nil
        }
        var name = [UInt8](repeating: 0, count: Self.subjectBytesMaximum + 1)
        _ = library.nameText(library.subject(object), &name, Int32(Self.subjectBytesMaximum))
        self.library = library
        self.object = object
        subject = String(decoding: name.prefix { $0 != 0 }, as: UTF8.self)
        self.begin = WallTime(milliseconds: Int64(timegm(&begin)) * 1_000)
        self.end = WallTime(milliseconds: Int64(timegm(&end)) * 1_000)
    }

    deinit { library.freeCertificate(object) }

    /// The certificates of a file, in their order. There is at least one.
    static func all(in path: String, _ library: OpenSSL, failure: String) throws(TLSFailure)
        -> [TLSCertificate]
    {
        var all: [TLSCertificate] = []
        for block in try PEMFile(path, failure: failure).blocks
        where block.label.hasSuffix("CERTIFICATE") {
            guard let object = library.decode(block, with: library.readCertificate),
                let certificate = TLSCertificate(library, owning: object)
            else { throw library.takeFailure("\(failure): number \(all.count + 1) is damaged") }
            all.append(certificate)
        }
        guard !all.isEmpty else {
            throw TLSFailure(description: "\(failure): it has no line -----BEGIN CERTIFICATE-----")
        }
        return all
    }

    public func hasSigned(_ other: TLSCertificate) -> Bool {
        defer { library.clearErrors() }
        return library.checkIssued(object, other.object) == 0
            && library.checkSignature(other.object, library.publicKey(object)) == 1
    }

    public func isSame(as other: TLSCertificate) -> Bool {
        library.compareCertificates(object, other.object) == 0
    }
}
