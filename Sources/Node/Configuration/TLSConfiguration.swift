public import SystemIO

/// The certificates of the nodes. With them, apps, browsers and Prometheus can use TLS.
public struct TLSConfiguration: Hashable, Sendable {
    /// The absolute path of the certificate's PEM file.
    public var certificate: String
    /// The absolute path of the private key's PEM file.
    public var key: String
    /// The PEM file of the authority that signs the nodes' certificates; nil for the system's
    /// authorities.
    public var authority: String?
    /// The ports that refuse plain text until the upgrade from release 0.9 is finished. With
    /// `peer`, nodes dial each other with certificates until then.
    public var required: Set<NodePort> = []

    public var paths: [String] { [certificate, key] + (authority.map { [$0] } ?? []) }

    /// The versions of the files, by which a node notices that one has changed.
    public var versions: [FileVersion?] { paths.map(FileVersion.init) }

    /// Nil if the file has no valid section `tls`.
    init?(from root: inout ObjectReader, paths: PathResolver) {
        guard var section = root.object("tls") else { return nil }
        certificate = paths.resolve(section.text("certificate") ?? "")
        key = paths.resolve(section.text("key") ?? "")
        authority = section.textIfAny("authority").map { paths.resolve($0) }
        for element in section.listIfAny("required")?.elements ?? [] {
            if case .text(let name) = element.content, let port = NodePort(rawValue: name) {
                required.insert(port)
            } else {
                let known = NodePort.allCases.map(\.rawValue)
                section.report(element.line, "\"required\" in \"tls\" must list some of \(known)")
            }
        }
        section.finish()
        root.adopt(section)
        guard section.problems.isEmpty else { return nil }
    }
}
