import Configuration
import SystemIO

/// What this node shows and trusts in TLS. Open connections keep what they began with.
struct Certificates {
    private let files: TLSConfiguration
    private let library: OpenSSL
    /// Of the files when they were last tried.
    private var versions: [FileVersion?]
    let identity: TLSIdentity
    /// Nil unless other nodes are dialled with TLS.
    let trust: TLSTrust?

    init(_ files: TLSConfiguration, _ library: OpenSSL) throws(TLSFailure) {
        self.files = files
        self.library = library
        versions = Self.versions(of: files)
        identity = try TLSIdentity(library, certificate: files.certificate, key: files.key)
        trust = files.required.contains(.peer) ? try TLSTrust(library, file: files.authority) : nil
    }

    /// Returns whether the files have changed. After a failure the old certificates stay in use.
    mutating func readIfChanged() throws(TLSFailure) -> Bool {
        let found = Self.versions(of: files)
        guard found != versions else { return false }
        versions = found
        self = try Certificates(files, library)
        return true
    }

    private static func versions(of files: TLSConfiguration) -> [FileVersion?] {
        [files.certificate, files.key, files.authority].map { $0.flatMap(FileVersion.init) }
    }
}
