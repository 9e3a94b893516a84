import Base
import ClusterNode
import Glibc
import Monitoring
import Settings
import SystemIO

/// Carries out the node's directives. Also reads the process's vitals, which are its figures for
/// operators, such as its use of memory.
extension NodeShell {
    /// Carries out all directives in order. Bytes for one socket are sent together: a connection
    /// is only marked as dirty at first, and is written to after each batch of directives.
    func perform() {
        while !directives.isEmpty || !dirty.isEmpty || !dirtyPeers.isEmpty {
            let batch = directiveBuffers.take(&directives)
            for directive in batch { carryOut(directive) }
            directiveBuffers.giveBack(batch)
            flushDirty()
        }
        workers.postCollected()
        disk.writeLog()
    }

    private func carryOut(_ directive: NodeDirective) {
        switch directive {
        case .sendToClient(let connection, let bytes), .sendToPeer(let connection, let bytes):
            send(bytes, over: connection)
        case .closeClient(let connection), .closePeer(let connection): close(connection)
        case .pauseClient(let connection): pause(connection, true)
        case .resumeClient(let connection): pause(connection, false)
        case .dial(let connection, let peer, let channel):
            let attempt = peers.dial(peer, at: SystemClock.instant())
            peers.lastDials[peer, default: [:]][channel] = attempt
            dial(connection, attempt)
        case .dialSeed(let connection, let address, let index):
            dial(connection, peers.dial(seed: address, index: index, at: SystemClock.instant()))
        case .tryNextAddress(let peer, let channel):
            if let last = peers.lastDials[peer]?[channel] { peers.failedGreeting(last) }
        case .locatePeers(let addresses): locatePeers(addresses)
        case .storage(let lane, let storage):
            // The bulk lane writes the attachment parts, whose folders depend on the format.
            if lane == .bulk { disk.keepParts(in: DataFolder.Layout(node.diskFormat)) }
            disk.schedule(storage, on: lane)
        case .work(let work, let request):
            if case .bucket = request { startBucketWorkerIfNeeded(for: work) }
            workers.begin(work, request)
        case .observe(let observation): printer.print(observation)
        // The exit statuses are those of sysexits.h: 70 for an internal failure, and 78 for a
        // configuration that cannot work.
        case .halt(let reason):
            printer.print(ShellObservation.halted(reason: reason))
            exit(70)
        case .refuse(let refusal):
            printer.print(ShellObservation.halted(reason: "\(refusal)"))
            exit(78)
        case .restart:
            awaitWrites()
            printer.print(ShellObservation.restarting)
            StandardError.flush()
            let failure = ProcessRestart.restart()
            printer.print(ShellObservation.halted(reason: "\(failure)"))
            exit(70)
        case .finished: isFinished = true
        }
    }

    /// Reads the process's use of memory, for reports to operators. That costs more than a cheap
    /// admin request, such as the import of an account, so requests share a reading for 100 ms.
    func readVitals() {
        defer { passVitals() }
        let now = SystemClock.instant()
        guard nextVitalsReading <= now else { return }
        nextVitalsReading = now + .milliseconds(100)
        do throws(SystemCallFailure) {
            let usage = try ProcessUsage.read()
            vitals.residentBytes = UInt64(usage.residentBytes)
        } catch {
            printer.print(ShellObservation.usageUnreadable(error))
        }
    }

    /// Reads the figures about files that ZooKeeper's four-letter commands report. If the open
    /// descriptors can be counted only by listing them, that is done once in ten seconds.
    func readFileVitals(in second: Int64) {
        vitals.dataDirectory = settings.dataDirectory.path
        vitals.descriptorsMaximum = settings.descriptors.limit
        if let count = OpenDescriptors.quickCount() {
            vitals.openDescriptorsCount = count
        } else if second % 10 == 0 || vitals.openDescriptorsCount == nil {
            do throws(SystemCallFailure) {
                vitals.openDescriptorsCount = try OpenDescriptors.listedCount()
            } catch {
                printer.print(ShellObservation.usageUnreadable(error))
            }
        }
    }
}
