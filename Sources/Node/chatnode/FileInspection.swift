public import Base
import ClusterNode
public import Configuration
import Monitoring
import Settings
public import SystemIO

/// Checks the configuration, secrets and certificates of a running node: it reloads changed
/// certificates, and finds what would prevent a restart. It waits for disks and resolvers, so only
/// the thread of the `FileWatch` uses it.
public struct FileInspection: Sendable {
    public struct Report: Sendable {
        /// The certificates that the node uses from now on.
        var certificates: Certificates?
        public var certificatesInUse: [CertificateInUse]
        /// What would keep the node from starting again or from rejoining, as sentences for
        /// operators.
        public var restartObstacles: [String]
        var observations: [ShellObservation]
    }

    /// The time between checks of unchanged files. Certificates become valid and expire while their
    /// files stay the same.
    private static let interval: Duration = .seconds(60)
    /// The shorter time after a new certificate was refused. It may become valid in a moment, if
    /// its authority's clock is ahead.
    private static let intervalAfterRefusal: Duration = .seconds(5)

    /// The most obstacles to report. A broken configuration can have an error in every line.
    private static let obstaclesMaximum = 16

    private let configurationFile: String
    private let running: ClusterConfiguration
    private let node: NodeConfiguration
    private let clusterSecret: Bytes
    private var certificates: Certificates?

    /// Whether the upgrade from release 0.9 is unfinished, so that `tls.required` and the
    /// certificates still decide whether this node can connect to the others.
    public var needsOldLinks = false {
        didSet { if needsOldLinks != oldValue { due = Instant(nanoseconds: 0) } }
    }

    /// The versions of the files from which `certificates` were read.
    private var certificateVersions: [FileVersion?]
    /// Why the certificates on the disk are not in use.
    private var refusal: String?
    /// The further files that the next start would read, such as secrets.
    private var paths: [String] = []
    /// The versions of all watched files at the last inspection.
    private var versions: [FileVersion?] = []
    private var due = Instant(nanoseconds: 0)
    private var obstacles: [String] = []

    /// - Parameter certificateVersions: taken before the certificates of `files` were read.
    public init(
        of node: NodeConfiguration, in running: ClusterConfiguration, configurationFile: String,
        files: StartFiles, certificateVersions: [FileVersion?]
    ) {
        self.configurationFile = configurationFile
        self.running = running
        self.node = node
        clusterSecret = files.secrets.cluster
        certificates = files.certificates
        self.certificateVersions = certificateVersions
    }

    /// Inspects the files. Returns nil if no file has changed, and the last report is recent.
    public mutating func look(at now: Instant) -> Report? {
        let found = ([configurationFile] + (running.tls?.paths ?? []) + paths).map(FileVersion.init)
        guard found != versions || due <= now else { return nil }
        versions = found
        var observations = renewCertificates()
        let present = Array(findObstacles().prefix(Self.obstaclesMaximum))
        observations += present.filter { !obstacles.contains($0) }.map {
            .restartEndangered(reason: $0)
        }
        obstacles = present
        due = now + (refusal == nil ? Self.interval : Self.intervalAfterRefusal)
        return Report(
            certificates: certificates, certificatesInUse: certificatesInUse,
            restartObstacles: present, observations: observations)
    }

    // MARK: Certificates

    private mutating func renewCertificates() -> [ShellObservation] {
        guard let files = running.tls, let old = certificates else { return [] }
        let found = files.versions
        let former = refusal
        refusal = nil
        guard found != certificateVersions else { return [] }
        do throws(TLSFailure) {
            let new = try Certificates(files)
            let misfitOfNew = misfit(of: new, for: node, in: running)
            refusal =
                (misfit(of: old, for: node, in: running) == nil ? misfitOfNew : nil)
                ?? new.objection(toReplacing: old, on: node)
            if refusal == nil { (certificates, certificateVersions) = (new, found) }
        } catch {
            refusal = "\(error)"
        }
        guard let refusal else { return [.certificatesReloaded] }
        return refusal == former ? [] : [.certificatesUnusable(reason: refusal)]
    }

    private func misfit(
        of certificates: Certificates?, for node: NodeConfiguration, in file: ClusterConfiguration
    ) -> String? {
        needsOldLinks ? certificates?.misfit(for: node, nodesCount: file.nodesCountMinimum) : nil
    }

    private var certificatesInUse: [CertificateInUse] {
        guard let certificates else { return [] }
        func fact(_ one: TLSCertificate, _ role: CertificateInUse.Role) -> CertificateInUse {
            CertificateInUse(role: role, subject: one.subject, begin: one.begin, end: one.end)
        }
        return certificates.identity.certificates.enumerated().map {
            fact($1, $0 == 0 ? .node : .chain)
        } + certificates.authorities(for: node).map { fact($0, .authority) }
    }

    // MARK: The next start

    private mutating func findObstacles() -> [String] {
        let file: NodeFile
        do throws(ConfigurationFailure) {
            file = try NodeFile(of: node.id, startingAt: configurationFile)
        } catch {
            return error.problems.map(\.description)
        }
        let next = file.configuration
        let files = StartFiles(of: next)
        paths = [file.path] + files.paths
        var found = files.failures.map(\.text) + conflicts(with: next).map { "\(file.path) \($0)" }
        if running.nodesCountMinimum > 1, !files.secrets.cluster.isEmpty,
            files.secrets.cluster != clusterSecret
        {
            found.append(
                "\(next.secretDirectory)/\(Secrets.clusterFile) is not the secret that the running"
                    + " nodes use: put that back, or stop all nodes before any starts")
        }
        guard let nextNode = next.node(node.id) else {
            return found + ["\(file.path) has no node \(node.id.digits)"]
        }
        if let misfit = misfit(of: files.certificates, for: nextNode, in: next) {
            found.append(misfit)
        }
        if let refusal, next.tls == running.tls, !found.contains(refusal) { found.append(refusal) }
        return found + missingAddress(of: nextNode)
    }

    /// The changes in `next` that the data directory or the other running nodes would refuse.
    private func conflicts(with next: ClusterConfiguration) -> [String] {
        var found: [String] = []
        if next.cluster != running.cluster {
            found.append("names the cluster \(next.cluster), but its name is \(running.cluster)")
        }
        guard needsOldLinks, running.nodesCountMinimum > 1 else { return found }
        if next.requiresTLS(on: .peer), running.tls == nil {
            found.append(
                "requires TLS of peers, but they run without it: remove \"required\", and finish"
                    + " the upgrade, which encrypts all links")
        }
        if running.requiresTLS(on: .peer), next.tls == nil {
            found.append("has no section tls, but the running nodes require TLS of their peers")
        }
        return found
    }

    /// Checks that the machine has the addresses of `next`. Unchanged addresses are skipped,
    /// because the node already listens on them.
    private func missingAddress(of next: NodeConfiguration) -> [String] {
        let isSame = NodePort.allCases.allSatisfy {
            next.binding(of: $0)?.host == node.binding(of: $0)?.host
        }
        guard !isSame else { return [] }
        do throws(MissingAddress) {
            _ = try next.listeningAddresses()
            return []
        } catch {
            return ["\(error)"]
        }
    }
}
