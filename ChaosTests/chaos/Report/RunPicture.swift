import Base
import FaultTesting
import Glibc

extension RunReport {
    private static let pictureBytesMaximum = 39_000

    /// An SVG that stands alone. It gets coarser until it is small enough.
    public var picture: String {
        var cell = 1
        while true {
            var picture = RunPicture(self, cell: cell)
            let text = picture.draw()
            if text.utf8.count <= Self.pictureBytesMaximum || cell >= 64 { return text }
            cell *= 2
        }
    }

    var pictureTitle: String {
        let outcome =
            switch verdict.outcome {
            case .passed: "passed"
            case .violated: "failed"
            case .provesNothing: "proves nothing"
            }
        return "\(record.plan.name.printable(limit: 40)): \(outcome)"
    }
}

/// The course of a run: its faults, what the clients got, and its nodes, over one axis of time.
private struct RunPicture {
    private typealias Times = ClosedRange<WorldTime>

    private static let lanesMaximum = 12

    private let report: RunReport
    private let record: RunRecord
    private var canvas: TimeCanvas
    /// Where the next panel begins.
    private var y = 62
    /// The time that one point of a curve covers, in nanoseconds.
    private let bin: Int64

    init(_ report: RunReport, cell: Int) {
        self.report = report
        let record = report.record
        self.record = record
        let log = record.log
        let began = log.loadBegan ?? .start
        // Include the faults, because a final step such as a restore comes after the load.
        let ends =
            log.faults.map { $0.ended ?? $0.began }
            + (report.figures.loadEnded.map { [$0] }
                ?? report.figures.acknowledged.map(\.upperBound))
        let length = (began...ends.reduce(began.advanced(by: Nanoseconds.second), max)).nanoseconds
        bin = TimeCanvas.round(max(length / 160, Nanoseconds.second / 2))
        canvas = TimeCanvas(times: began...began.advanced(by: length / bin * bin), cell: cell)
    }

    mutating func draw() -> String {
        let facts = [
            record.plan.nodes.counting("node"),
            record.log.faults.count(where: \.tookEffect).counting("fault"),
            report.figures.acknowledged.count.counting("acknowledged message"),
            "\(report.counts.first { $0.name == "lost" }?.count ?? 0) lost",
            "seed \(record.log.seed)",
        ]
        canvas.text(report.pictureTitle, x: 20, y: 30, "title")
        canvas.text(facts.joined(separator: " · "), x: 20, y: 50, "soft")
        drawFaults()
        drawAnswers()
        drawLatency()
        drawNodes()
        canvas.timeAxis(at: y)
        drawLegend(at: y + 56)
        return canvas.document(height: y + 74, title: report.pictureTitle, report.sentence)
    }

    private mutating func heading(_ text: String) {
        canvas.text(text, x: TimeCanvas.left, y: y + 18, "head")
        y += 26
    }

    // MARK: Faults

    private var violations: [Times] { report.verdict.violations.compactMap(\.times) }

    /// A row for each kind, so that any number of faults has its label.
    private mutating func drawFaults() {
        var rows = record.log.faultsByKind.map { $0.filter(\.tookEffect) }.filter { !$0.isEmpty }
            .map { (name: "\($0[0].step.kind)", faults: $0) }
        if rows.count > Self.lanesMaximum {
            let rest = rows.dropFirst(Self.lanesMaximum - 1)
            rows[(Self.lanesMaximum - 1)...] = [
                ("\(rest.count) other kinds", rest.flatMap(\.faults))
            ]
        }
        guard !rows.isEmpty || !violations.isEmpty else { return }
        heading("Faults")
        for row in rows {
            drawRow(row.name, row.faults.map(\.times), "fault")
            for fault in row.faults
            where row.faults.count(where: { $0.times.overlaps(fault.times) }) == 1 {
                let nodes = fault.harmed.map(\.description).joined(separator: " ")
                canvas.label(nodes, within: fault.times, y: y - 5)
            }
        }
        if !violations.isEmpty { drawRow("violations", violations, "violation") }
    }

    private mutating func drawRow(_ name: String, _ spans: [Times], _ style: String) {
        canvas.name(name, y: y + 11)
        canvas.bars([canvas.times], y..<y + 14, "track")
        canvas.bars(spans, y..<y + 14, style)
        y += 16
    }

    // MARK: Curves

    /// The spans that end in each whole bin.
    private func binned(_ spans: [Times]) -> [[Times]] {
        var bins = [[Times]](repeating: [], count: Int(canvas.times.nanoseconds / bin))
        for span in spans where span.upperBound >= canvas.times.lowerBound {
            let index = Int((canvas.times.lowerBound...span.upperBound).nanoseconds / bin)
            if index < bins.count { bins[index].append(span) }
        }
        return bins
    }

    /// Begins a panel with the faults as bands behind it.
    private mutating func panel(_ title: String, height: Int, _ ticks: [String]) -> Range<Int> {
        heading(title)
        let rows = y + 4..<y + 4 + height
        canvas.bars(record.log.faults.filter(\.tookEffect).map(\.times), rows, "band")
        canvas.grid(ticks, rows)
        y = rows.upperBound + 6
        return rows
    }

    private mutating func drawAnswers() {
        let history = record.history
        let others =
            history.readings.map(\.completed) + history.changes.compactMap(\.completed)
        let rates = binned(report.figures.acknowledged + others.map { $0...$0 }).map {
            Double($0.count) * Double(Nanoseconds.second) / Double(bin)
        }
        let step = TimeCanvas.round(Int64((rates.max() ?? 0) / 4) + 1)
        let count = max(1, Int64(((rates.max() ?? 0) / Double(step)).rounded(.up)))
        let rows = panel(
            "Answers a second: sends, reads and changes of members", height: 96,
            (0...count).map { "\($0 * step)" })
        canvas.area(rates.map { $0 / Double(step * count) }, bin: bin, rows)
    }

    private mutating func drawLatency() {
        let bins = binned(report.figures.acknowledged).map { $0.map(\.nanoseconds) }
        let names = ["1 ms", "10 ms", "100 ms", "1 s", "10 s", "100 s", "1,000 s"]
        func decades(_ nanoseconds: Int64) -> Double {
            log10(max(1, Double(nanoseconds) / Double(Nanoseconds.millisecond)))
        }
        let highest = decades(bins.joined().max() ?? 0).rounded(.up)
        let count = min(max(2, Int(highest)), names.count - 1)
        let rows = panel(
            "Time to a message's acknowledgement, logarithmic", height: 96, Array(names[...count]))
        for (percent, style) in [(100, "slowest"), (50, "median")] {
            let heights = bins.map {
                RunFigures.percentile(percent, of: $0).map { min(1, decades($0) / Double(count)) }
            }
            canvas.curve(heights, bin: bin, rows, style)
        }
        let right = TimeCanvas.right
        canvas.key("median", x: right - 170, y: rows.lowerBound - 12, height: 2, "median")
        canvas.key("slowest", x: right - 76, y: rows.lowerBound - 12, height: 2, "slowest")
    }

    // MARK: Nodes

    private mutating func drawNodes() {
        heading("Nodes")
        for node in record.plan.nodeIDs.prefix(Self.lanesMaximum) {
            let states = record.log.states(of: node).all
            func times(_ wanted: FaultLog.NodeSighting.State...) -> [Times] {
                states.filter { wanted.contains($0.value) }.map(\.times)
            }
            let harms = record.log.faults.filter { $0.tookEffect && $0.harmed.contains(node) }
            let layers = [
                ("track", [canvas.times]), ("up", times(.ready)),
                ("unready", times(.unready, .behind, .stopping)), ("harmed", harms.map(\.times)),
                ("paused", times(.paused)), ("down", times(.down)),
            ]
            canvas.name("\(node)", y: y + 12)
            for (style, spans) in layers { canvas.bars(spans, y..<y + 16, style) }
            drawLeading(of: node)
            y += 28
        }
    }

    /// A line under the lane. Each of the first three groups that the node leads makes it thicker.
    private mutating func drawLeading(of node: NodeID) {
        var changes: [(at: WorldTime, count: Int)] = []
        for group in Set(record.log.groupSightings.map(\.group)).sorted() {
            for span in record.log.sightings(of: group).all where span.value.leader == node {
                changes += [(span.times.lowerBound, 1), (span.times.upperBound, -1)]
            }
        }
        changes.sort { $0.at < $1.at }
        var (levels, count) = ([[Times]](repeating: [], count: 3), 0)
        for (change, next) in zip(changes, changes.dropFirst()) {
            count += change.count
            if count > 0, change.at < next.at {
                levels[min(count, 3) - 1].append(change.at...next.at)
            }
        }
        for (level, spans) in levels.enumerated() {
            canvas.bars(spans, y + 17..<y + 19 + 2 * level, "leads")
        }
    }

    private mutating func drawLegend(at y: Int) {
        let keys = [
            ("up", "up"), ("not ready or behind", "unready"), ("harmed", "harmed"),
            ("paused", "paused"), ("down", "down"), ("leads; thicker for more groups", "leads"),
        ]
        var x = TimeCanvas.left
        for (text, style) in keys {
            canvas.key(text, x: x, y: y, height: style == "leads" ? 4 : 12, style)
            x += 48 + 6 * text.count
        }
    }
}
