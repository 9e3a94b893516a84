import Base
import SystemIO

/// A certificate authority for one run. The program `openssl` makes its keys and certificates.
struct CertificateAuthority {
    static let program = "openssl"

    /// The authority's own certificate, in PEM.
    private(set) var certificate = Bytes()
    private let folder: Folder
    private let name: String

    /// Creates the authority, with its files in the subfolder `name` of `folder`. It waits, and
    /// runs the event loop meanwhile.
    init(_ name: String, in folder: Folder, _ run: PlanRun) throws(ChaosFailure) {
        self.folder = Folder(folder.path(of: name))
        self.name = name
        try system { [own = self.folder, settings] () throws(SystemCallFailure) in
            try own.create()
            try own.replace("index", by: Bytes())
            try own.replace("settings", by: Bytes(settings))
        }
        certificate = try make(name, ["-selfsign", "-extensions", "authority"], run).certificate
    }

    /// A new key, and a certificate for loopback, in PEM. It waits, and runs the event loop
    /// meanwhile.
    func issue(for node: NodeID, _ run: PlanRun) throws(ChaosFailure)
        -> (certificate: Bytes, key: Bytes)
    {
        try make("\(node)", ["-cert", folder.path(of: name + ".pem"), "-extensions", "node"], run)
    }

    private func make(_ subject: String, _ signing: [String], _ run: PlanRun) throws(ChaosFailure)
        -> (certificate: Bytes, key: Bytes)
    {
        let stem = folder.path(of: subject)
        let request = [
            "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
            "-subj", "/CN=\(subject)", "-keyout", stem + ".key", "-out", stem + ".request",
        ]
        // Certificates must stay valid while faults move the nodes' clocks, also backwards.
        let answer = [
            "ca", "-batch", "-notext", "-startdate", "20000101000000Z", "-enddate",
            "21991231000000Z", "-keyfile", folder.path(of: name + ".key"), "-in",
            stem + ".request", "-out", stem + ".pem", "-outdir", folder.path,
        ]
        for arguments in [request, answer + signing] {
            let result = try run.start(
                Self.program, arguments + ["-config", folder.path(of: "settings")],
                variables: ["AUTHORITY=\(folder.path)"]
            ).wait(within: .seconds(60), run.turns)
            guard result.isSuccess else {
                throw .system("\(Self.program) \(arguments[0]): \(result.summary)")
            }
        }
        return try system { () throws(SystemCallFailure) in
            (try folder.read(subject + ".pem"), try folder.read(subject + ".key"))
        }
    }

    /// The folder comes from the environment, so that its name needs no quoting.
    private let settings = """
        [req]
        distinguished_name = names
        [names]
        [ca]
        default_ca = own
        [own]
        database = $ENV::AUTHORITY/index
        serial = $ENV::AUTHORITY/serial
        rand_serial = yes
        unique_subject = no
        default_md = sha256
        policy = policy
        [policy]
        commonName = supplied
        [authority]
        basicConstraints = critical, CA:true
        keyUsage = keyCertSign
        [node]
        basicConstraints = CA:false
        extendedKeyUsage = serverAuth
        subjectAltName = \((1...9).map { "IP:127.0.0.\($0)" }.joined(separator: ", "))

        """
}
