public import Base

/// What `chatbench plan-costs` measures and `clusterctl plan` multiplies.
public struct PlanCosts: AdminShape {
    /// Accounts, chats and messages count for one replica. Bytes do not include a message's text.
    public enum Cost: String, CaseIterable, Sendable {
        case accountMemory = "account_memory_bytes"
        case chatMemory = "chat_memory_bytes"
        case connectionMemory = "connection_memory_bytes"
        /// In each second of an idle connection.
        case connectionTime = "connection_cpu_us"
        case deliveryNetwork = "delivery_network_bytes"
        case deliveryTime = "delivery_cpu_us"
        case logInTime = "log_in_cpu_us"
        case messageDisk = "message_disk_bytes"
        case messageNetwork = "message_network_bytes"
        case messageTime = "message_cpu_us"
    }

    private var values: [Cost: Double]

    public init(_ values: [Cost: Double] = [:]) { self.values = values }

    /// Never negative, although the difference of two measurements can be.
    public subscript(cost: Cost) -> Double {
        get { values[cost] ?? 0 }
        set { values[cost] = max(0, newValue) }
    }

    public func write(into json: inout JSONWriter) {
        var object = JSONObject()
        for cost in Cost.allCases { object.set(cost.rawValue, to: .number(self[cost])) }
        json.value(JSONValue.object(object))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        self.init()
        for cost in Cost.allCases {
            guard let number = value.object?[cost.rawValue]?.double, 0...1e7 ~= number else {
                throw .invalidField(cost.rawValue, expected: "a number from 0 to 10000000")
            }
            self[cost] = number
        }
    }
}
