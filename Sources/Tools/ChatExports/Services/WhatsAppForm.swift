import Base
import SystemIO

/// The format of the dates and times in one WhatsApp export. It depends on the phone's language, so
/// it is inferred from a pass over the whole file.
struct WhatsAppForm {
    /// The dates of the file, as they read with one order of day, month and year.
    private struct Reading {
        let order: ExportOptions.DateOrder
        /// The dates in the order of the file, as days since 1970.
        var days: [Int] = []
        /// Dates in the future or before WhatsApp began. A line with such a date does not begin a
        /// message, but continues the text of the one before.
        var strays: [Int] = []
        var failure: (line: Int, ExportFailure)?

        /// How often a date is earlier than the one before it.
        var stepsBack: Int { zip(days, days.dropFirst()).count { $0 > $1 } }
        /// The number of days from the earliest date to the latest.
        var span: Int { ((days + strays).max() ?? 0) - ((days + strays).min() ?? 0) }

        /// Whether this reading is more plausible. Dates that go backwards and impossible dates
        /// both count against a reading, so it must be better in one respect and no worse in the
        /// other.
        func isBetter(than other: Reading) -> Bool {
            let (back, otherBack) = (min(stepsBack, 1), min(other.stepsBack, 1))
            // With the year first, a date in the future often reads as a past one: 15/06/30 becomes
            // 30 June 2015. So that reading beats one with impossible dates only if its span is
            // shorter.
            if order == .ymd, span >= other.span, !other.strays.isEmpty { return false }
            return back <= otherBack && strays.count <= other.strays.count
                && (back, strays.count) != (otherBack, other.strays.count)
        }
    }

    /// 1 January 2009, the year in which WhatsApp began, in days since 1970.
    static let firstDay = 14_245

    /// The form of the first line's timestamp. A line with another form is part of a message's
    /// text.
    let stamp: WhatsAppStamp.Form
    /// The kind of dash between the first line's timestamp and its author, if it has one.
    let dash: Unicode.Scalar?
    let order: ExportOptions.DateOrder

    init(learning text: TextStream, _ options: ExportOptions) throws(ExportFailure) {
        var (text, first, date) = (text, WhatsAppStamp?.none, [Int]())
        let orders = options.dates.map { [$0] } ?? ExportOptions.DateOrder.allCases
        var readings = orders.map { Reading(order: $0) }
        let tomorrow = Int(options.now.milliseconds / 86_400_000) + 1
        while let line = try text.nextText() {
            guard let stamp = WhatsAppStamp(line), stamp.form == (first ?? stamp).form else {
                if first != nil || line.trimmed.isEmpty { continue }
                throw text.origin.failure("does not begin with a date and a time")
            }
            if let word = stamp.unknownWord {
                throw text.origin.failure(
                    "\"\(word)\" is not known as a part of the day:"
                        + " set the phone to 24 hours, and export again")
            }
            guard stamp.date != date else { continue }
            (first, date) = (first ?? stamp, stamp.date)
            for place in readings.indices where readings[place].failure == nil {
                let day = Self.day(date, in: orders[place])
                if let day, day >= Self.firstDay, day <= tomorrow {
                    readings[place].days.append(day)
                } else if let day, !readings[place].days.isEmpty {
                    readings[place].strays.append(day)
                } else {
                    let cause =
                        "in the order \(orders[place]), this is no day from 2009 to today;"
                        + " see --dates"
                    readings[place].failure = (text.origin.line, text.origin.failure(cause))
                }
            }
        }
        guard let first else { throw ExportFailure("\(text.origin.file) is empty") }
        (stamp, dash) = (first.form, first.dash)
        order = try Self.choose(readings, in: text.origin.file)
    }

    /// Whether the item is a notice that WhatsApp wrote itself on an iPhone, such as for a join. It
    /// looks like a message, with an invisible mark before its text.
    func isMarkedNotice(_ item: WhatsAppItems.Item, text: String) -> Bool {
        stamp.isOfIPhone && !item.isMarked && WhatsAppMarks.isMarked(text)
            && WhatsAppFile(in: text) == nil && !WhatsAppMarks.isDeletion(text)
    }

    /// The stamp's time in seconds since 1970, as if the phone had shown UTC.
    func localSeconds(of stamp: WhatsAppStamp) -> Int {
        (Self.day(stamp.date, in: order) ?? 0) * 86_400 + stamp.secondsOfDay
    }

    private static func choose(
        _ readings: [Reading], in file: String
    ) throws(ExportFailure) -> ExportOptions.DateOrder {
        var left = readings.filter { $0.failure == nil }
        if left.isEmpty, let last = readings.compactMap(\.failure).max(by: { $0.line < $1.line }) {
            throw last.1
        }
        left = left.filter { reading in !left.contains { $0.isBetter(than: reading) } }
        // Few phones write a two-digit year first. That reading stays only if it gives the chat a
        // shorter time span than the others.
        if let span = left.filter({ $0.order != .ymd }).map(\.span).min() {
            left.removeAll { $0.order == .ymd && $0.span >= span }
        }
        if let first = left.first, left.allSatisfy({ $0.days == first.days }) { return first.order }
        let choices = left.map { reading in
            let ends = [reading.days.first, reading.days.last].map {
                WallTime(milliseconds: Int64($0 ?? 0) * 86_400_000).iso8601.prefix(10)
            }
            return "--dates \(reading.order) for a chat from \(ends[0]) to \(ends[1])"
        }
        throw ExportFailure(
            "\(file): its dates can be read in more than one way. Give "
                + choices.joined(separator: ", or "))
    }

    private static func day(_ date: [Int], in order: ExportOptions.DateOrder) -> Int? {
        let (given, month, day) =
            switch order {
            case .dmy: (date[2], date[1], date[0])
            case .mdy: (date[2], date[0], date[1])
            case .ymd: (date[0], date[1], date[2])
            }
        // Thai phones count the years of the Buddhist era.
        let year = given < 100 ? given + 2000 : given > 2500 ? given - 543 : given
        return WallTime("\(year)-\(month)-\(day)", format: "%F").map {
            Int($0.milliseconds / 86_400_000)
        }
    }
}
