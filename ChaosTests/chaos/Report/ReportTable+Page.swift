import FaultTesting

extension ReportTable {
    var html: String {
        func cells(_ tag: String, _ texts: [String]) -> String {
            zip(columns, texts).map {
                "<\(tag)\($0.isNumber ? " class=\"number\"" : "")>\($1.markup)</\(tag)>"
            }.joined()
        }
        let body = rows.map {
            "<tr\($0.isBad ? " class=\"bad\"" : "")>\(cells("td", $0.cells))</tr>\n"
        }
        return "<div class=\"wide\"><table>\n<tr>\(cells("th", columns.map(\.name)))</tr>\n"
            + body.joined() + "</table></div>\n"
    }
}

extension String {
    /// A printable text as the content of an element of HTML or SVG.
    var markup: String {
        var result = ""
        for scalar in unicodeScalars {
            if "&<>\"'".unicodeScalars.contains(scalar) {
                result += "&#\(scalar.value);"
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}
