import Base
import FaultTesting

/// Draws SVG over one horizontal axis of time. A style is the name of a class in `style`.
struct TimeCanvas {
    /// The ends of the axis, and the width of the picture, in pixels.
    static let left = 136
    static let right = 936
    private static let width = 960

    let times: ClosedRange<WorldTime>
    /// Bars begin and end at multiples of this many pixels.
    let cell: Int
    private var elements: [String] = []

    init(times: ClosedRange<WorldTime>, cell: Int) {
        self.times = times
        self.cell = cell
    }

    /// Rounds up to a number such as 1, 2, 5, 10, 20 or 50.
    static func round(_ value: Int64) -> Int64 {
        var power: Int64 = 1
        while 5 * power < value { power *= 10 }
        return [power, 2 * power].first { $0 >= value } ?? 5 * power
    }

    private func x(_ time: WorldTime) -> Int {
        let passed = (times.lowerBound...min(max(time, times.lowerBound), times.upperBound))
        let share = Double(passed.nanoseconds) / Double(times.nanoseconds)
        return Self.left + Int((share * Double(Self.right - Self.left)).rounded())
    }

    // MARK: Texts

    mutating func text(_ text: String, x: Int, y: Int, _ style: String) {
        elements.append("<text class=\"\(style)\" x=\"\(x)\" y=\"\(y)\">\(text.markup)</text>")
    }

    /// Draws a name to the left of the axis.
    mutating func name(_ name: String, y: Int) { text(name, x: Self.left - 8, y: y, "soft end") }

    /// Draws a label inside a bar, if it fits there.
    mutating func label(_ label: String, within span: ClosedRange<WorldTime>, y: Int) {
        let (from, to) = (x(span.lowerBound), x(span.upperBound))
        guard !label.isEmpty, to - from >= (6 * label.count + 4) * cell else { return }
        text(label, x: (from + to) / 2, y: y, "inside")
    }

    /// An entry of a legend.
    mutating func key(_ name: String, x: Int, y: Int, height: Int, _ style: String) {
        path("M\(x) \(y - 4)h18", style, width: height)
        text(name, x: x + 24, y: y, "soft")
    }

    // MARK: Shapes

    private mutating func path(_ commands: String, _ style: String, width: Int? = nil) {
        guard !commands.isEmpty else { return }
        let stroke = width.map { " stroke-width=\"\($0)\"" } ?? ""
        elements.append("<path class=\"\(style)\"\(stroke) d=\"\(commands)\"/>")
    }

    /// Bars that touch become one. Even the shortest is visible.
    mutating func bars(_ spans: [ClosedRange<WorldTime>], _ rows: Range<Int>, _ style: String) {
        var merged: [Range<Int>] = []
        for span in spans.filter(times.overlaps).sorted(by: { $0.lowerBound < $1.lowerBound }) {
            let (from, to) = (x(span.lowerBound), x(span.upperBound))
            let start = min(from - (from - Self.left) % cell, Self.right - 2)
            let end = max(to - (to - Self.left) % cell, min(start + max(2, cell), Self.right))
            if let last = merged.last, start <= last.upperBound {
                merged[merged.count - 1] = last.lowerBound..<max(end, last.upperBound)
            } else {
                merged.append(start..<end)
            }
        }
        let middle = rows.lowerBound + rows.count / 2
        let commands = merged.map { "M\($0.lowerBound) \(middle)h\($0.count)" }
        path(commands.joined(), style, width: rows.count)
    }

    /// Horizontal lines at even distances, with their labels from the bottom up.
    mutating func grid(_ labels: [String], _ rows: Range<Int>) {
        for (index, label) in labels.enumerated() {
            let y = self.y(Double(index) / Double(labels.count - 1), rows)
            path("M\(Self.left) \(y).5H\(Self.right)", "grid")
            name(label, y: y + 4)
        }
    }

    private func y(_ height: Double, _ rows: Range<Int>) -> Int {
        rows.upperBound - Int((height * Double(rows.count)).rounded())
    }

    /// A step for each `bin`, which is in nanoseconds. Heights are 0 to 1.
    mutating func area(_ heights: [Double], bin: Int64, _ rows: Range<Int>) {
        let steps = heights.enumerated().map { index, height in
            "V\(y(height, rows))H\(x(times.lowerBound.advanced(by: Int64(index + 1) * bin)))"
        }
        path("M\(Self.left) \(rows.upperBound)\(steps.joined())V\(rows.upperBound)", "area")
    }

    /// A point in the middle of each bin. The curve has a gap where a height is nil.
    mutating func curve(_ heights: [Double?], bin: Int64, _ rows: Range<Int>, _ style: String) {
        var commands = ""
        for case (let index, let height?) in heights.enumerated() {
            let time = times.lowerBound.advanced(by: Int64(index) * bin + bin / 2)
            let point = "\(x(time)) \(y(height, rows))"
            let isFirst = index == 0 || heights[index - 1] == nil
            commands += isFirst ? "M\(point)m-1 0h2" : "L\(point)"
        }
        path(commands, style)
    }

    mutating func timeAxis(at y: Int) {
        let step = Self.round(max(times.nanoseconds / 14, Nanoseconds.second))
        let first = (times.lowerBound.nanoseconds + step - 1) / step * step
        var commands = "M\(Self.left) \(y).5H\(Self.right)"
        for tick in stride(from: first, through: times.upperBound.nanoseconds, by: Int(step)) {
            let x = x(WorldTime(nanoseconds: tick))
            commands += "M\(x) \(y)v5"
            text("\(tick / Nanoseconds.second)", x: x, y: y + 18, "soft middle")
        }
        path(commands, "axis")
        text(
            "seconds since the run began", x: (Self.left + Self.right) / 2, y: y + 34, "soft middle"
        )
    }

    // MARK: The document

    func document(height: Int, title: String, _ description: String) -> String {
        """
        <svg xmlns="http://www.w3.org/2000/svg" id="run" role="img" width="\(Self.width)" \
        height="\(height)" viewBox="0 0 \(Self.width) \(height)">
        <title>\(title.markup)</title><desc>\(description.markup)</desc>
        <style>\(Self.style)</style>
        <rect class="paper" x=".5" y=".5" width="\(Self.width - 1)" height="\(height - 1)" rx="6"/>
        \(elements.joined(separator: "\n"))
        </svg>

        """
    }

    /// States differ in brightness too, for readers who cannot tell red from green.
    private static let style = """

        #run text{font-family:system-ui,sans-serif;font-size:12px;fill:#1f2328}#run path{fill:none}
        #run .title{font-size:18px;font-weight:600}#run .head{font-size:13px;font-weight:600}
        #run .soft{fill:#59636e}#run .end{text-anchor:end}#run .middle{text-anchor:middle}
        #run .inside{font-size:10px;text-anchor:middle;fill:#1f2328}
        .paper{fill:#fff;stroke:#d8dee4}.grid{stroke:#d8dee4}.axis{stroke:#8c959f}
        .track{stroke:#f3f5f7}.band{stroke:#f59e42;stroke-opacity:.16}
        .fault,.harmed{stroke:#f59e42}.violation,.down{stroke:#b91c2b}.paused{stroke:#8250df}
        .up{stroke:#b4e2c0}.unready{stroke:#f7e08b}.leads{stroke:#0b5cad}
        #run .area{fill:#2f81d6;fill-opacity:.3;stroke:#0b5cad}
        .median{stroke:#0b5cad;stroke-width:2}.slowest{stroke:#8c959f;stroke-width:1.5}
        .median,.slowest{stroke-linejoin:round;stroke-linecap:round}
        @media (prefers-color-scheme:dark){#run text{fill:#e6edf3}#run .soft{fill:#9aa4af}
        .paper{fill:#0d1117;stroke:#30363d}.grid{stroke:#30363d}.track{stroke:#161b22}
        .up{stroke:#1f5a35}.unready{stroke:#8a7a2a}.violation,.down{stroke:#e5484d}
        .paused{stroke:#a371f7}.leads,.median,#run .area{stroke:#58a6ff}}

        """
}
