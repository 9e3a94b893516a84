public import Base

/// The unit costs of a cluster. `chatbench plan-costs` measures them, and `clusterctl plan`
/// multiplies them by a workload.
public struct PlanCosts: AdminShape {
    /// Each name in JSON ends with its unit: bytes, microseconds of processor time (`cpu_us`), or
    /// percent. The costs of accounts, chats and messages are for one replica. Bytes do not include
    /// a message's text.
    public enum Cost: String, CaseIterable, Sendable {
        case accountMemory = "account_memory_bytes"
        case chatMemory = "chat_memory_bytes"
        /// Opening a session, without TLS.
        case connectTime = "connect_cpu_us"
        case connectionMemory = "connection_memory_bytes"
        /// Keeping an idle connection open for one second.
        case connectionTime = "connection_cpu_us"
        /// A delivery is the push of one message to one device.
        case deliveryNetwork = "delivery_network_bytes"
        case deliveryTime = "delivery_cpu_us"
        /// The share of all processor time, apart from TLS and log-ins, that a node's event loop
        /// takes.
        case firstThreadPercent = "first_thread_percent"
        case logInTime = "log_in_cpu_us"
        case messageDisk = "message_disk_bytes"
        case messageNetwork = "message_network_bytes"
        case messageTime = "message_cpu_us"
        /// The typing indicators and the delivery and read receipts of one message, for each device
        /// of another user that receives it.
        case receiptTime = "receipt_cpu_us"
        /// These three are what TLS adds to `connectTime`, `connectionMemory` and `deliveryTime`.
        case tlsConnectTime = "tls_connect_cpu_us"
        case tlsConnectionMemory = "tls_connection_memory_bytes"
        case tlsDeliveryTime = "tls_delivery_cpu_us"
    }

    /// The costs that a JSON file of costs may lack. Files of earlier releases do not have them,
    /// and `plan-costs` does not measure TLS.
    private static let optionalCosts: Set<Cost> = [
        .connectTime, .firstThreadPercent, .receiptTime, .tlsConnectTime, .tlsConnectionMemory,
        .tlsDeliveryTime,
    ]

    public private(set) var values: [Cost: Double]

    public init(_ values: [Cost: Double] = [:]) { self.values = values }

    /// Never negative, although the difference of two measurements can be.
    public subscript(cost: Cost) -> Double {
        get { values[cost] ?? 0 }
        set { values[cost] = max(0, newValue) }
    }

    /// Returns these costs, with the missing ones filled in from `others`.
    public func completed(by others: PlanCosts) -> PlanCosts {
        PlanCosts(values.merging(others.values) { own, _ in own })
    }

    /// Divides the time of a direct message among its replicas, its two deliveries (to the sender
    /// and the receiver), and its typing and receipts. Set `deliveryTime` first.
    ///
    /// - Parameters:
    ///   - microseconds: the processor time of all nodes together, with typing and receipts.
    ///   - plainShare: the part of this that remains without typing and receipts.
    public mutating func divideDirectMessage(
        microseconds: Double, plainShare: Double, replicas: Double
    ) {
        self[.receiptTime] = microseconds * (1 - plainShare)
        self[.messageTime] =
            (microseconds - self[.receiptTime] - 2 * self[.deliveryTime]) / replicas
    }

    public func writeMembers(into json: inout JSONWriter) {
        var object = JSONObject()
        for cost in Cost.allCases where values[cost] != nil || !Self.optionalCosts.contains(cost) {
            object.set(cost.rawValue, to: .number(self[cost]))
        }
        json.members(of: object)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        self.init()
        for cost in Cost.allCases {
            if Self.optionalCosts.contains(cost), value.object?[cost.rawValue] == nil { continue }
            guard let number = value.object?[cost.rawValue]?.double, 0...1e7 ~= number else {
                throw .invalidField(cost.rawValue, expected: "a number from 0 to 10000000")
            }
            self[cost] = number
        }
    }
}
