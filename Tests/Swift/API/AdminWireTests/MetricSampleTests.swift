import AdminWire
import Base
import Testing

@Suite struct MetricSampleTests {
    @Test("keeps its keys, because nodes of different releases exchange it")
    func keys() throws {
        let sample = MetricSample(.problems, labels: ["node_silent"], value: 2)
        #expect(
            sample.encoded().text
                == #"{"metric":"rookery_problems","labels":["node_silent"],"value":2}"#)
        try expectRoundTrip(sample)
    }
}
