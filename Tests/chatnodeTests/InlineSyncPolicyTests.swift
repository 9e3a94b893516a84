import Base
import Testing
import chatnode

@Suite("Whether the node's thread writes the log itself")
struct InlineSyncPolicyTests {
    private let fast = InlineSyncPolicy.fastBatchMaximum / 4
    private let slow = InlineSyncPolicy.fastBatchMaximum * 2
    private let stalled = InlineSyncPolicy.slowBatchMaximum * 2

    @Test("It does while the disk is fast")
    func fastDisk() {
        var policy = InlineSyncPolicy()
        for _ in 0..<1_000 { policy.completed(in: fast) }
        #expect(policy.allowsInlineSync)
    }

    @Test("Slow batches give the log a thread only if several follow each other")
    func slowBatches() {
        var policy = InlineSyncPolicy()
        for _ in 0..<10 {
            policy.completed(in: fast)
            for _ in 0..<InlineSyncPolicy.slowBatchesTolerated { policy.completed(in: slow) }
            #expect(policy.allowsInlineSync)
        }
        policy.completed(in: slow)
        #expect(!policy.allowsInlineSync)
    }

    @Test("One stalled batch gives the log a thread, until enough batches were fast")
    func stalledBatch() {
        var policy = InlineSyncPolicy()
        policy.completed(in: stalled)
        for _ in 0..<InlineSyncPolicy.fastBatchesRequired - 1 {
            policy.completed(in: fast)
            #expect(!policy.allowsInlineSync)
        }
        policy.completed(in: stalled)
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
        policy.workerCompleted(at: start + stalled)
        #expect(!policy.allowsInlineSync)
    }
}
