import Base

/// Cuts the text of a WhatsApp chat into items: its messages, and the notices that WhatsApp wrote
/// itself, such as for a join.
struct WhatsAppItems {
    /// A line that begins with a timestamp, and the lines after it that do not.
    struct Item {
        /// The item's time in seconds since 1970, as if the phone had shown UTC.
        let localSeconds: Int
        let origin: Origin
        /// Whether the line begins with the invisible mark that an iPhone puts before a file.
        let isMarked: Bool
        /// All that follows the timestamp, unchanged.
        var rest: String
    }

    private static let itemBytesMaximum = 1 << 20

    /// Remarks for the import's report, each with the number of lines to which it applies. These
    /// lines have a timestamp, but were treated as text.
    private(set) var notes: [String: Int] = [:]
    /// The lines that were added to the last item because their time is impossible, each with the
    /// author that it names. If that author is known, the operator has probably given a wrong time
    /// zone or order of dates, and the reader refuses the export.
    private(set) var lastStrays: [(name: String, origin: Origin)] = []
    private let form: WhatsAppForm
    private let nowSeconds: Int
    private var zone: LocalZone
    private var text: TextStream
    /// The item whose lines are being collected.
    private var item: Item?

    init(_ text: TextStream, _ form: WhatsAppForm, _ zone: LocalZone, now: WallTime) {
        (self.text, self.form, self.zone) = (text, form, zone)
        nowSeconds = Int(now.milliseconds / 1_000)
    }

    /// Splits `Name: text` at the first colon in the first line that is followed by any kind of
    /// space.
    static func nameAndText(in rest: String) -> (name: String, text: String)? {
        let scalars = rest.unicodeScalars
        for place in scalars.indices {
            if scalars[place] == "\n" { return nil }
            guard scalars[place] == ":", case let after = scalars[place...].dropFirst(),
                after.first?.properties.isWhitespace != false
            else { continue }
            return (String(scalars[..<place]), String(after.dropFirst()))
        }
        return nil
    }

    mutating func next() throws(ExportFailure) -> Item? {
        while let line = try text.nextText() {
            if let stamp = WhatsAppStamp(line), beginsItem(stamp) {
                let finished = item
                item = Item(
                    localSeconds: form.localSeconds(of: stamp), origin: text.origin,
                    isMarked: line.unicodeScalars.prefix(1).contains(where: WhatsAppStamp.isMark),
                    rest: stamp.rest)
                lastStrays = []
                if let finished { return finished }
                continue
            }
            item?.rest += "\n" + line
            if let item, item.rest.utf8.count > Self.itemBytesMaximum {
                throw item.origin.failure("this message is longer than 1 MiB")
            }
        }
        while item?.rest.last?.isWhitespace == true { item?.rest.removeLast() }
        return item.take()
    }

    private mutating func beginsItem(_ stamp: WhatsAppStamp) -> Bool {
        guard let item else { return true }
        let seconds = form.localSeconds(of: stamp)
        var name: String? { Self.nameAndText(in: stamp.rest)?.name }
        // Another kind of dash may come from a text editor, or from a person who has typed a
        // timetable into a message. So such a line begins an item only if its time does not go
        // back, and it has an author's name or is a notice about members.
        guard stamp.form == form.stamp,
            stamp.dash == form.dash
                || seconds >= item.localSeconds
                    && (name != nil || WhatsAppNotices.isAboutMembers(stamp.rest))
        else {
            notes["lines with a time in another form stay part of a text", default: 0] += 1
            return false
        }
        // No time zone is a day away from UTC, so only recent times need to be converted.
        let isFuture =
            seconds > nowSeconds - 86_400 && zone.seconds(of: seconds, after: 0) > nowSeconds
        guard isFuture || seconds < WhatsAppForm.firstDay * 86_400 else { return true }
        notes["lines with a time in the future or before 2009 stay part of a text", default: 0] += 1
        if let name { lastStrays.append((name, text.origin)) }
        return false
    }
}
