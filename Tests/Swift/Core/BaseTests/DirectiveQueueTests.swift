import Base
import Testing

@Suite("Queues of directives")
struct DirectiveQueueTests {
    @Test("directives given while others are carried out wait for the next take")
    func order() {
        var queue = DirectiveQueue<Int>()
        queue.append(1)
        queue.append(2)
        let first = queue.take()
        queue.append(3)
        #expect(first == [1, 2])
        queue.reuse(first)
        #expect(queue.take() == [3])
        #expect(queue.isEmpty)
    }

    @Test("a queue that is emptied each turn uses the same two arrays")
    func keepsCapacity() {
        var queue = DirectiveQueue<Int>()
        for turn in 0..<3 {
            for number in 0..<100 { queue.append(number) }
            let taken = queue.take()
            #expect(taken.count == 100)
            queue.reuse(taken)
            if turn > 0 { #expect(queue.waiting.capacity >= 100) }
        }
    }
}
