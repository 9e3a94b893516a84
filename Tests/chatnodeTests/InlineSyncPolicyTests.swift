import Base
import Testing
import chatnode

@Suite("Whether the node's thread writes the log itself")
struct InlineSyncPolicyTests {
    private let fast = InlineSyncPolicy.fastBatchMaximum / 4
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
