import Base

/// A line of `moved-anchors.txt`: a section that was renamed, or has moved to another page.
struct MovedAnchor {
    let page: Substring
    let anchor: Substring
    /// The new place, as `page#anchor`.
    let target: Substring

    static func all() -> [MovedAnchor] {
        guard let table = embeddedTexts["moved-anchors.txt"] else {
            unreachable("moved-anchors.txt is not compiled in")
        }
        return table.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { line in
            let fields = line.split(maxSplits: 2) { $0 == "#" || $0 == " " }
            invariant(fields.count == 3, "moved-anchors.txt has the malformed line \(line)")
            return MovedAnchor(page: fields[0], anchor: fields[1], target: fields[2])
        }
    }

    /// A link from the old anchor to the new place. Browsers do not send the anchor, so the node
    /// cannot redirect. The manual's script follows this link instead, and the style sheet shows it
    /// only while the URL has that anchor.
    func link(base: String) -> String {
        "<a id=\"\(anchor)\" href=\"\(base)\(target)\">This section has moved.</a>"
    }
}
