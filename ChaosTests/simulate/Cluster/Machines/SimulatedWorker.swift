import Base
import ClientOperations
import ClusterNode

/// Does the work of a node's workers at once. The cluster simulates the duration.
///
/// Hashes passwords with a checksum, since a run needs hundreds of hashes.
enum SimulatedWorker {
    static func result(of request: WorkRequest) -> WorkResult {
        switch request {
        case .hash(let password): .hashed(hash(password))
        case .verify(let password, let expected): .verified(expected == hash(password))
        case .encode(let snapshot): .encoded(encode(snapshot))
        case .restore(let restoration), .makeSuccessor(let restoration), .diagnose(let restoration):
            .restored(restoration.restore())
        case .release: .released
        case .mail: unreachable("no simulated cluster has a mail server")
        case .check(.signature): .checked(.signature(.valid))
        case .check(.code): unreachable("no simulated issuer exchanges codes")
        case .history: unreachable("a node's `HistoryWorker` reads its disk")
        case .bucket: unreachable("`SimulatedBucket` answers for the bucket")
        case .checkMessage: unreachable("`SimulatedApp` checks messages")
        case .post, .push: unreachable("`SimulatedReceivers` answers for hooks and push services")
        }
    }

    private static func hash(_ password: Bytes) -> Bytes {
        Bytes("$simulated$\(XXH64.hash(password))")
    }

    private static func encode(_ snapshot: any MachineSnapshot) -> Bytes {
        snapshot.encode()
    }
}
