/// Removes the Markdown that is most distracting on a lock screen: the marks of headings and bold
/// text, the lines of code fences and table dividers, and the URLs of labelled links.
///
/// This is not a full parser. It changes neither code nor anything that might not be Markdown.
enum MarkdownMarks {
    private typealias Line = ArraySlice<Unicode.Scalar>

    /// A text that has nothing but marks stays as it is.
    static func removed(from text: String) -> String {
        guard text.utf8.contains(where: "#*`|[".utf8.contains) else { return text }
        var (lines, isInFence) = ([Line](), false)
        for line in Array(text.unicodeScalars).split(
            separator: "\n", omittingEmptySubsequences: false)
        {
            if isFence(line) {
                isInFence.toggle()
            } else if isInFence {
                lines.append(line)
            } else if !isTableDivider(line) {
                lines.append(withoutInlineMarks(withoutHeadingMark(line)))
            }
        }
        let plain = String(String.UnicodeScalarView(lines.joined(separator: ["\n"])))
        return plain.allSatisfy(\.isWhitespace) ? text : plain
    }

    /// Whether the line is a code fence: backticks, and at most the name of a language.
    private static func isFence(_ line: Line) -> Bool {
        let rest = line.drop(while: isSpace)
        return rest.starts(with: "```".unicodeScalars)
            && rest.drop { $0 == "`" }.drop { $0 != "`" && !isSpace($0) }.allSatisfy(isSpace)
    }

    /// A divider needs at least two hyphens, because `:-|` is an emoticon.
    private static func isTableDivider(_ line: Line) -> Bool {
        line.allSatisfy { isSpace($0) || "|-:".unicodeScalars.contains($0) }
            && line.contains("|") && line.count { $0 == "-" } >= 2
    }

    private static func withoutHeadingMark(_ line: Line) -> Line {
        let rest = line.drop { $0 == "#" }
        let isHeading = (1...6).contains(line.count - rest.count) && rest.first == " "
        return isHeading ? rest.drop(while: isSpace) : line
    }

    private static func withoutInlineMarks(_ line: Line) -> Line {
        // An opening mark is kept at first, and becomes nil when its closing mark is found.
        var kept: [Unicode.Scalar?] = []
        var (rest, isInCode) = (line, false)
        var (boldStart, labelStart): (Int?, Int?) = (nil, nil)
        while let scalar = rest.popFirst() {
            let previous = line[..<(rest.startIndex - 1)].last ?? " "
            if scalar == "`" { isInCode.toggle() }
            if isInCode {
                kept.append(scalar)
            } else if scalar == "*", rest.first == "*" {
                rest.removeFirst()
                if !isSpace(previous), let start = boldStart.take() {
                    (kept[start], kept[start + 1]) = (nil, nil)
                    continue
                }
                if opensBold(between: previous, and: rest.first ?? " ") { boldStart = kept.count }
                kept += [scalar, scalar]
            } else if scalar == "]", let start = labelStart.take(), let end = addressEnd(in: rest) {
                (kept[start], rest) = (nil, rest[end...])
            } else {
                if scalar == "[" { labelStart = kept.count }
                kept.append(scalar)
            }
        }
        return kept.compactMap(\.self)[...]
    }

    /// Whether `**` between these characters begins bold text. In `2**8`, `a ** b` and `****` it
    /// does not.
    private static func opensBold(between previous: Unicode.Scalar, and next: Unicode.Scalar)
        -> Bool
    {
        let isInWord =
            previous.isASCII && (previous.properties.isAlphabetic || ("0"..."9").contains(previous))
        return !isInWord && previous != "*" && next != "*" && !isSpace(next)
    }

    /// The index after `(https://…)`, if the text begins with that.
    private static func addressEnd(in text: Line) -> Int? {
        let schemes = ["(https://", "(http://", "(mailto:"]
        guard schemes.contains(where: { text.starts(with: $0.unicodeScalars) }) else { return nil }
        var depth = 0
        // The search ends at the next label, so that the time stays linear.
        for index in text.prefix(while: { $0 != "[" && !isSpace($0) }).indices {
            if text[index] == "(" { depth += 1 }
            if text[index] == ")" { depth -= 1 }
            if depth == 0 { return index + 1 }
        }
        return nil
    }

    private static func isSpace(_ scalar: Unicode.Scalar) -> Bool { scalar.properties.isWhitespace }
}
