import Settings
import Testing

struct ServiceSettingsTests {
    @Test("the defaults of all services are valid")
    func defaults() throws {
        try CoordinationServiceSettings().validate()
        try GatewaySettings().validate()
        try LogStorageSettings().validate()
    }

    @Test("session timeouts below a tick or in the wrong order are rejected")
    func sessionTimeouts() {
        var short = CoordinationServiceSettings()
        short.sessionTimeoutMinimum = .seconds(1)
        #expect(throws: CoordinationServiceSettingsFailure.self) { try short.validate() }
        var reversed = CoordinationServiceSettings()
        reversed.sessionTimeoutMaximum = .milliseconds(3_999)
        #expect(throws: CoordinationServiceSettingsFailure.self) { try reversed.validate() }
    }

    @Test("a connection's queue must be larger than a session's")
    func queues() {
        var settings = GatewaySettings()
        settings.connectionQueueBytesMaximum = settings.sessionQueueBytesMaximum
        let failure = #expect(throws: GatewaySettingsFailure.self) { try settings.validate() }
        #expect(failure?.message.contains("connectionQueueBytesMaximum") == true)
    }

    @Test(
        "segments, batches and spare segments that cannot work are rejected",
        arguments: [
            (0, 1, 1), (4_097, 512, 1), (8_192, 8_192, 1), (8_192, 100, 1), (8_192, 512, 99),
        ])
    func logSizes(segment: Int, batch: Int, spares: Int) {
        var settings = LogStorageSettings()
        settings.segmentBytes = segment
        settings.batchBytesMaximum = batch
        settings.spareSegments = spares
        #expect(throws: LogStorageSettingsFailure.self) { try settings.validate() }
    }
}
