import AdminWire
import Base
import FaultTesting
import SystemIO

/// The key `tls`: all clients connect with TLS, and the nodes show certificates from the run's own
/// authority.
final class RunCertificates: RunPart {
    static let nemeses = [
        Nemesis(
            .renewCertificate, .operators, on: .nobody, keys: [.value],
            """
            all running nodes get a new key and certificate; with `value` 1, from a new authority. \
            It needs `tls`
            """)
    ]

    private unowned let run: PlanRun
    private let folder: Folder
    /// Nil in a run without TLS.
    private var authority: CertificateAuthority?
    private var authoritiesCount = 0
    /// The content of `authority.pem`.
    private var trusted = Bytes()

    private static let checker = "CertificatesAreValid"
    /// How long a node may take to show a new certificate. The manual promises a second, and the
    /// rest is for busy machines and other faults.
    private static let renewalMaximum = Duration.seconds(30)

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found = plan.steps.filter {
            $0.kind == .renewCertificate && !(0...1).contains($0.value ?? 0)
        }.map { PlanFailure.Problem(line: $0.line, "\"\($0.kind)\" needs a \"value\" of 0 or 1") }
        if plan.has(.renewCertificate), !plan.usesTLS {
            let step = plan.steps.first { $0.kind == .renewCertificate }
            let line = step?.line ?? plan.lines[NemesisKind.renewCertificate.rawValue]
            found.append(PlanFailure.Problem(line: line, "\"renewCertificate\" needs tls: true"))
        }
        guard plan.usesTLS else { return found }
        do {
            _ = try OpenSSL()
            _ = try Command.output(of: CertificateAuthority.program, ["version"])
        } catch {
            let text = "\"tls\" needs OpenSSL and its program openssl: \(error)"
            found.append(plan.problem(with: "tls", text))
        }
        return found
    }

    init(_ run: PlanRun) throws(ChaosFailure) {
        self.run = run
        folder = Folder(run.files.folder.path(of: "tls"))
        guard run.plan.usesTLS else { return }
        try addAuthority()
        for machine in run.machines { _ = try renew(machine.id) }
    }

    func configure(_ configuration: inout ClusterFiles.Configuration) {
        guard run.plan.usesTLS else { return }
        // `clusterctl` shows no certificate, but its file must name one.
        let node = configuration.reader ?? run.machines[0].id
        configuration.sections.append(
            """
            tls: { certificate: "tls/\(node).pem", key: "tls/\(node).key",
                     authority: "tls/authority.pem" }
            """)
    }

    func advance() {
        let sockets = run.turns.sockets
        for text in sockets.tlsFailures { run.report(Violation(Self.checker, "TLS with \(text)")) }
        sockets.tlsFailures = []
    }

    // MARK: Renewal

    /// Renews all certificates. With a new authority, nodes and clients trust both authorities
    /// until all nodes show their new certificates.
    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        fault.step.value = fault.step.value ?? fault.random.within(0...1)
        if fault.step.value == 1 {
            try addAuthority()
            // Nodes look at their files every second.
            try run.turns.pause(.seconds(2))
        }
        var shownCount = 0
        for machine in run.machines {
            let (pin, since) = (try renew(machine.id), run.now)
            guard try shows(pin, machine) else {
                recordMissingRenewal(on: machine.id, since: since, in: fault)
                return true
            }
            if machine.isUp { shownCount += 1 }
        }
        if let authority { try trust(authority.certificate) }
        fault.tookEffect = shownCount > 0
        fault.detail = "\(shownCount) nodes show new certificates"
        return true
    }

    /// Waits until a client that trusts only `pin` gets an answer. A node that is down counts too,
    /// because its next process reads the new files.
    private func shows(_ pin: TLSTrust, _ machine: Machine) throws(ChaosFailure) -> Bool {
        let (request, sockets) = (
            run.request(AdminRoutes.status(), to: machine.id), run.turns.sockets
        )
        var exchange: Exchange?
        return try run.turns.holds(within: Self.renewalMaximum) {
            if exchange?.response != nil || !machine.isUp { return true }
            if exchange?.isOver != false {
                exchange = sockets.trying(pin) { Exchange(request, within: .seconds(5), sockets) }
            }
            return false
        }
    }

    private func recordMissingRenewal(on node: NodeID, since: WorldTime, in fault: Fault) {
        fault.detail = "\(node) does not show its new certificate after \(Self.renewalMaximum)"
        let isExcused = run.schedule.faults.contains {
            $0.record.harmed.contains(node) && $0.record.ended ?? run.now >= since
        }
        if !isExcused { run.report(Violation(Self.checker, fault.detail)) }
    }

    // MARK: Files

    private func addAuthority() throws(ChaosFailure) {
        authoritiesCount += 1
        let added = try CertificateAuthority("authority-\(authoritiesCount)", in: folder, run)
        authority = added
        try trust(Bytes(trusted.array + added.certificate.array))
    }

    /// Makes these the authorities of the nodes and of the run's clients.
    private func trust(_ certificates: Bytes) throws(ChaosFailure) {
        trusted = certificates
        try write(certificates, to: "authority.pem")
        run.turns.sockets.trust = try readTrust("authority.pem")
    }

    /// - Returns: the trust of a client that accepts only the new certificate.
    private func renew(_ node: NodeID) throws(ChaosFailure) -> TLSTrust {
        guard let authority else { unreachable("a run without TLS has no certificates") }
        let (certificate, key) = try authority.issue(for: node, run)
        try write(key, to: "\(node).key")
        try write(certificate, to: "\(node).pem")
        return try readTrust("\(node).pem")
    }

    private func write(_ bytes: Bytes, to name: String) throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in try folder.replace(name, by: bytes) }
    }

    private func readTrust(_ name: String) throws(ChaosFailure) -> TLSTrust {
        do throws(TLSFailure) {
            return try TLSTrust(OpenSSL(), file: folder.path(of: name))
        } catch {
            throw .system("\(error)")
        }
    }
}
