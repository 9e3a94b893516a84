import Base
import Testing

@Suite struct ArrayGrowthTests {
    @Test func `an array that reserves one more wastes little, and seldom grows`() {
        // Large elements hide that the allocator rounds sizes up.
        var (array, growthsCount) = ([SIMD16<Int>](), 0)
        for count in 1...1_000 {
            let capacity = array.capacity
            array.reserveOneMore()
            array.append(.zero)
            if array.capacity != capacity { growthsCount += 1 }
            #expect(array.capacity <= count + count / 8 + 32)
            if count == 5 { #expect(array.capacity < 8) }
        }
        #expect(growthsCount < 60)
    }
}
