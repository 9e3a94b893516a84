import Base
import Testing
import chatnode

@Suite("Whether the node's thread writes the log itself")
struct InlineSyncPolicyTests {
    private let fast = InlineSyncPolicy.usualBatchMaximum / 4
    private let slow = InlineSyncPolicy.fastBatchMaximum * 2

    @Test("It does while the disk is fast")
    func fastDisk() {
        var policy = InlineSyncPolicy()
        for _ in 0..<1_000 { policy.completed(in: fast) }
        #expect(policy.allowsInlineSync)
    }

    @Test("One slow batch gives the log a thread, until enough batches in a row were fast")
    func slowBatch() {
        var policy = InlineSyncPolicy()
        policy.completed(in: slow)
        for _ in 0..<InlineSyncPolicy.fastBatchesRequired - 1 {
            policy.completed(in: fast)
            #expect(!policy.allowsInlineSync)
        }
        policy.completed(in: slow)
        for _ in 0..<InlineSyncPolicy.fastBatchesRequired {
            #expect(!policy.allowsInlineSync)
            policy.completed(in: fast)
        }
        #expect(policy.allowsInlineSync)
    }

    @Test("On a network disk it only probes, and it returns when the disk has become fast")
    func networkDisk() {
        var policy = InlineSyncPolicy()
        let start = Instant(nanoseconds: 0)
        func inlineCount(of count: Int, taking time: Duration) -> Int {
            (0..<count).count { _ in
                guard policy.allowsInlineSync else {
                    // The hand-overs make every batch of the log's thread long.
                    policy.workerStarted(at: start)
                    policy.workerCompleted(at: start + time + .milliseconds(1))
                    return false
                }
                policy.completed(in: time)
                return true
            }
        }
        #expect(inlineCount(of: 9, taking: .microseconds(1_400)) == 9)
        #expect(inlineCount(of: 3_300, taking: .microseconds(1_400)) == 100)
        _ = inlineCount(of: 300, taking: fast)
        #expect(inlineCount(of: 100, taking: fast) == 100)
    }

    @Test("It writes nothing while the log's thread has batches: they become durable in order")
    func order() {
        var policy = InlineSyncPolicy()
        let start = Instant(nanoseconds: 0)
        policy.workerStarted(at: start)
        policy.workerStarted(at: start)
        policy.workerCompleted(at: start + fast)
        #expect(!policy.allowsInlineSync)
        policy.workerCompleted(at: start + fast)
        #expect(policy.allowsInlineSync)
    }

    @Test("The thread's batches are timed from the moment when they were passed to it")
    func slowThread() {
        var policy = InlineSyncPolicy()
        let start = Instant(nanoseconds: 0)
        policy.workerStarted(at: start)
        policy.workerCompleted(at: start + slow)
        #expect(!policy.allowsInlineSync)
    }
}
