import Settings
import Testing

struct RaftSettingsTests {
    @Test("the defaults are valid")
    func defaults() {
        #expect(throws: Never.self) { try RaftSettings().validate() }
    }

    @Test("three heartbeats must fit into an election timeout")
    func slowHeartbeat() {
        var settings = RaftSettings()
        settings.heartbeatInterval = .milliseconds(134)
        #expect(throws: RaftSettingsFailure.self) { try settings.validate() }
        settings.heartbeatInterval = .milliseconds(133)
        #expect(throws: Never.self) { try settings.validate() }
    }

    @Test("election timeouts without a spread and limits below 1 are rejected")
    func invalidValues() {
        let changes: [(inout RaftSettings) -> Void] = [
            { $0.electionTimeoutMaximum = $0.electionTimeoutMinimum },
            { $0.heartbeatInterval = .zero },
            { $0.quorumTimeout = .milliseconds(100) },
            { $0.leaderLossDelayMaximum = .milliseconds(-1) },
            { $0.commitNoticeDelay = .milliseconds(-1) },
            { $0.windowAppendsMaximum = 0 },
            { $0.appendBytesMaximum = -1 },
            { $0.applyEntriesMaximum = 0 },
        ]
        for change in changes {
            var settings = RaftSettings()
            change(&settings)
            #expect(throws: RaftSettingsFailure.self) { try settings.validate() }
        }
    }
}
