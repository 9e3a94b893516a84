/// The picture in the demo. The program draws it, so the demo needs no file.
enum Lighthouse {
    /// The raw value is the colour as 0xRRGGBB.
    private enum Paint: UInt32 {
        case sky = 0xBFE3F0
        case sun = 0xFFD97A
        case sea = 0x2F7FA3
        case wave = 0x6FB3CE
        case grass = 0x5E9460
        case white = 0xFBF8F1
        case red = 0xD1495B
        case iron = 0x33404A
    }

    static let (width, height) = (720, 450)
    /// Rows of the horizon and of the island's shore, and the column of the tower's middle.
    private static let (horizon, shore, towerColumn) = (300, 370, 470)

    static func png() -> [UInt8] {
        var picture = PalettePicture(width: width, height: height)
        // Paints each row `reach(row)` pixels to the left and to the right of `column`.
        func fill(_ paint: Paint, _ rows: Range<Int>, around column: Int, reach: (Int) -> Int) {
            for row in rows {
                let columns = column - reach(row)..<column + reach(row)
                picture.fill(columns, inRow: row, with: paint.rawValue)
            }
        }
        fill(.sky, 0..<horizon, around: 0) { _ in width }
        fill(.sun, 70..<170, around: 160) { halfChord(at: $0 - 120, radius: 50) }
        fill(.sea, horizon..<height, around: 0) { _ in width }
        for (row, column) in [(325, 150), (355, 90), (385, 200), (405, 590), (420, 360)] {
            fill(.wave, row..<row + 4, around: column) { _ in 45 }
        }
        for (top, paint) in zip(stride(from: 130, to: 330, by: 40), stripes) {
            fill(paint, top..<top + 40, around: towerColumn) { 12 + $0 / 10 }
        }
        fill(.grass, 310..<shore, around: towerColumn) { 3 * halfChord(at: shore - $0, radius: 60) }
        fill(.iron, 122..<130, around: towerColumn) { _ in 34 }
        fill(.sun, 92..<122, around: towerColumn) { _ in 18 }
        fill(.iron, 64..<92, around: towerColumn) { $0 - 64 }
        return picture.png
    }

    private static let stripes: [Paint] = [.red, .white, .red, .white, .red]

    /// Half the width of a circle at a distance from its centre.
    private static func halfChord(at distance: Int, radius: Int) -> Int {
        Int(Double(radius * radius - distance * distance).squareRoot())
    }
}
