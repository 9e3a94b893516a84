import Admin
public import Base
public import ClientOperations
public import Gateway
public import HistoryStorage
public import Hooks
public import LogStorage
import Monitoring
public import NodeRoster
public import Peering
public import PushWire
public import Settings

/// What happened to a node, as the shell or the simulator reports it.
///
/// The public methods that change a node, apart from those for events and time, are no inputs.
/// `serve` and `beginMonitoring` belong to its start, and give it the program's pages and a number
/// from its file. `report` is an output, and only records since when each symptom has lasted.
public enum NodeEvent: Sendable {
    case clientConnected(ConnectionID, ClientListener)
    /// A client of the coordination service. `address` looks like `127.0.0.1:36880`. Its other
    /// events are those of any client.
    case coordinationClientConnected(ConnectionID, address: Bytes)
    /// A client of the client port or the admin port is not trusted. This comes before its bytes.
    indirect case clientDistrusted(ConnectionID, UntrustedClient)
    case clientReceived(ConnectionID, Bytes)
    /// Like `clientReceived`, for bytes that an overloaded shell has left unread for too long. The
    /// node refuses the chat messages in them, and serves all other requests.
    case overdueClientReceived(ConnectionID, Bytes)
    /// True while the shell is behind with its clients. The node then drops typing events, and
    /// delays delivery and read receipts.
    case overloadChanged(to: Bool)
    /// How many bytes the client's socket still has to send, whenever that number changes much.
    case clientBacklog(ConnectionID, bytes: Int)
    /// The client has closed its sending side. The node closes the connection after its answers.
    case clientHalfClosed(ConnectionID)
    case clientClosed(ConnectionID)
    /// Another node connected to this one.
    case peerAccepted(ConnectionID)
    /// A `.dial` succeeded.
    case peerDialled(ConnectionID)
    /// A `.dial` failed. `wasRefused`: no process listens at the address.
    case peerDialFailed(ConnectionID, wasRefused: Bool)
    /// Says why the connection ends, before the event that reports its end.
    case peerFailedTLS(ConnectionID, reason: String)
    /// Like `peerFailedTLS`, if the other side has another cluster secret.
    case peerRefusedKey(ConnectionID)
    case peerReceived(ConnectionID, Bytes)
    /// How many bytes the peer's socket still has to send, whenever that changes.
    case peerBacklog(ConnectionID, bytes: Int)
    case peerClosed(ConnectionID)
    /// The host name of a seed, a node through which this one joins, has resolved to new addresses.
    case seedResolved(String, addressesCount: Int)
    /// New limits for clients, from a configuration that was read again.
    indirect case settingsReloaded(GatewaySettings)
    /// The shell has measured the process, as it does before each sample and each operator's
    /// request.
    indirect case vitalsMeasured(NodeVitals)
    /// Asks for a monitoring sample, once a second, with the lines that were logged since the last
    /// one.
    case sampleRequested(logged: [(time: WallTime, line: LogLine)])
    /// The disk has carried out the storage directives before this token, which marks a place in
    /// the queue of one `StorageLane`.
    case storageCompleted(StorageToken)
    /// The disk had no space for the directives before the token. The token never belongs to the
    /// write-ahead log, which has a reserve.
    case storageOutOfSpace(StorageToken)
    /// The disk's space, which the shell measures once a second.
    case diskMeasured(DiskSpace)
    /// Disk work has made progress. Work that reports none within `DiskWork.timeoutSeconds` counts
    /// as stalled.
    case diskProgressed(DiskProgress)
    /// A write or a sync has failed. It is now unknown what is durable, so the node stops.
    case storageFailed(String)
    indirect case workCompleted(WorkID, WorkResult)
    /// The node should stop gracefully.
    case shutdownRequested
}

/// The port to which a client connected.
public enum ClientListener: Hashable, Sendable {
    case chat(from: ClientAddress)
    case admin
}

/// The worker thread that carries out storage directives. Each lane does its own directives in
/// order.
public enum StorageLane: Hashable, Sendable {
    /// The write-ahead log. Acknowledgements wait for it.
    case log
    /// Snapshots, history files and spare segments of the log.
    case bulk
}

/// Identifies one job of a worker thread.
public struct WorkID: Identifier {
    public static let symbol = "w"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A job for a worker thread. Its result returns as `NodeEvent.workCompleted`.
public enum WorkRequest: Sendable {
    case hash(password: Bytes)
    /// Compares with a crypt(3) string. Nil stands for an unknown user and takes the same time.
    case verify(password: Bytes, hash: Bytes?)
    case encode(any MachineSnapshot)
    /// Decode a snapshot, or run another long computation that is wrapped as a
    /// `MachineRestoration`. The result is `restored`.
    case restore(any MachineRestoration)
    /// Make a successor's state in a split. It is like `restore`, but urgent, because clients wait.
    case makeSuccessor(any MachineRestoration)
    /// Decode the reports of all nodes, and find the problems. The result is `restored`.
    case diagnose(any MachineRestoration)
    /// Free something large, which would take too long on the event loop.
    case release(any Sendable)
    /// For a `HistoryWorker`.
    case history(HistoryWork)
    /// Send events to a hook, which is an HTTP endpoint of the operator.
    case post(HookPost)
    /// Send a push notification.
    case push(PushNotice)
    case mail(Mail)
    /// Work for a log-in through an external identity provider (an issuer).
    case check(IssuerTask)
    /// Show a message to the app's check. The result must come within that hook's timeout.
    case checkMessage(HookPost)
    /// A request to the S3 bucket. The result must come within `BucketSettings.requestTimeout`.
    case bucket(ObjectRequest)
}

public enum WorkResult: Sendable {
    case hashed(Bytes)
    case verified(Bool)
    case encoded(Bytes)
    case restored(any Sendable)
    case released
    case history(HistoryResult)
    case posted(HookAnswer)
    case pushed(PushAnswer)
    /// Nil if the mail server has accepted the mail.
    case mailed(DeliveryFailure?)
    case checked(IssuerAnswer)
    case messageChecked(CheckResponse)
    case bucket(ObjectResult, ObjectLifecycle = ObjectLifecycle())
    case failed
}

/// What a node wants done, in array order.
public enum NodeDirective: Sendable {
    case sendToClient(ConnectionID, Bytes)
    /// Close the connection after everything that was sent before has left.
    case closeClient(ConnectionID)
    /// Read nothing more from the client until it is resumed.
    case pauseClient(ConnectionID)
    case resumeClient(ConnectionID)
    case dial(ConnectionID, NodeID, PeerChannel)
    /// Like `dial`, to a seed. `index` chooses among the addresses of the seed's host name.
    case dialSeed(ConnectionID, address: String, index: Int)
    /// The address at which the peer was last dialled for this channel has not led to a link. If
    /// its host name has another address, the next dial should use that.
    case tryNextAddress(NodeID, PeerChannel)
    /// The addresses of the other nodes, from the node list. It comes before any of them is
    /// dialled.
    case locatePeers(SortedMap<NodeID, String>)
    /// One whole frame.
    case sendToPeer(ConnectionID, Bytes)
    case closePeer(ConnectionID)
    case storage(StorageLane, [StorageDirective])
    indirect case work(WorkID, WorkRequest)
    indirect case observe(Observation)
    /// End the process at once, with this reason.
    case halt(String)
    /// The cluster does not admit this node. End the process at once. A supervisor should not start
    /// it again.
    indirect case refuse(NodeRefusal)
    /// End the process at once and start it again. The node has set its log aside, because the disk
    /// was rolled back to an older state.
    case restart
    /// The graceful stop is complete: everything is sent and durable.
    case finished
}
