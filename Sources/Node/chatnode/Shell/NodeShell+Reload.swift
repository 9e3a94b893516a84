import Base
import ClusterNode
import Configuration
import Monitoring
import Settings
import SystemIO

/// Applies changes of the certificates and of the configuration file while the node runs.
extension NodeShell {
    /// Takes the result of a `FileInspection`, which runs on another thread and reloads the
    /// certificates if they have changed.
    func filesInspected(_ report: FileInspection.Report?) {
        fileWatch.answered(report)
        guard let report else { return }
        certificates = report.certificates
        vitals.certificates = report.certificatesInUse
        passVitals()
        for observation in report.observations { printer.print(observation) }
    }

    /// Reads the configuration again after SIGHUP. The limits for clients (`gateway`), the
    /// addresses of other nodes and the bucket's access key take effect at once, and
    /// `trustedNetworks` for new connections. Everything else takes effect at the next start.
    func readConfigurationAgain() {
        workers.bucketWorker?.tasks.post(.readKeyAgain)
        let file: NodeFile
        do throws(ConfigurationFailure) {
            file = try NodeFile(of: settings.node, startingAt: settings.configurationFile)
        } catch {
            return printer.print(ShellObservation.reloadFailed(reason: "\(error)"))
        }
        let (path, next) = (file.path, file.configuration)
        var current = configuration.settings
        current.node.gateway = next.settings.node.gateway
        var changed = SettingTable.changes(from: configuration.settings, to: current).map(\.path)
        if next.trustedNetworks != configuration.trustedNetworks {
            changed.append("trustedNetworks")
        }
        configuration.trustedNetworks = next.trustedNetworks
        updatePlainTextRule()
        let postponed = SettingTable.changes(from: current, to: next.settings)
        configuration.settings = current
        handle(.settingsReloaded(current.node.gateway))
        peers.update(next.nodes)
        if next.tls != configuration.tls { printer.print(ShellObservation.tlsPostponed) }
        printer.print(
            ShellObservation.reloaded(
                path: path, changed: changed,
                postponed: postponed.filter { !$0.isLimit }.map(\.path)))
    }
}

extension SettingKey {
    fileprivate var path: String { "\(section).\(name)" }

    /// Whether this is a limit that all replica groups follow. Only `clusterctl set` changes it, so
    /// it is not reported as waiting for the next start. The node reports separately if the file's
    /// value differs from the cluster's.
    fileprivate var isLimit: Bool { if case .limit = target { true } else { false } }
}
