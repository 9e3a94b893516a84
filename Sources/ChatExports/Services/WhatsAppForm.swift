import Base

/// How one export of WhatsApp writes its times. A pass over the whole file finds that out.
struct WhatsAppForm {
    /// The dates of the file, read in one order.
    private struct Reading {
        let order: ExportOptions.DateOrder
        var days: [Int] = []
        var failure: (line: Int, ExportFailure)?

        var stepsBack: Int { zip(days, days.dropFirst()).count { $0 > $1 } }
        var span: Int { (days.max() ?? 0) - (days.min() ?? 0) }
    }

    /// The year in which WhatsApp began.
    private static let firstYear = 2009

    /// That of the first line. A line in another form is part of a text.
    let stamp: WhatsAppStamp.Form
    let order: ExportOptions.DateOrder

    init(learning text: TextStream, _ options: ExportOptions) throws(ExportFailure) {
        var (text, form, date) = (text, WhatsAppStamp.Form?.none, [Int]())
        let orders = options.dates.map { [$0] } ?? ExportOptions.DateOrder.allCases
        var readings = orders.map { Reading(order: $0) }
        let tomorrow = Int(options.now.milliseconds / 86_400_000) + 1
        while let line = try text.nextText() {
            guard let stamp = WhatsAppStamp(line), stamp.form == form ?? stamp.form else {
                if form != nil || line.trimmed.isEmpty { continue }
                throw text.origin.failure("does not begin with a date and a time")
            }
            if let word = stamp.unknownWord {
                throw text.origin.failure(
                    "\"\(word)\" is not known as a part of the day:"
                        + " set the phone to 24 hours, and export again")
            }
            guard stamp.date != date else { continue }
            (form, date) = (stamp.form, stamp.date)
            for place in readings.indices where readings[place].failure == nil {
                if let day = Self.day(date, in: orders[place]), day <= tomorrow {
                    readings[place].days.append(day)
                } else {
                    let cause =
                        "in the order \(orders[place]), this is no day from \(Self.firstYear)"
                        + " to today; see --dates"
                    readings[place].failure = (text.origin.line, text.origin.failure(cause))
                }
            }
        }
        guard let form else { throw ExportFailure("\(text.origin.file) is empty") }
        (stamp, order) = (form, try Self.choose(readings, in: text.origin.file))
    }

    /// Since 1970, counted as if the phone had shown UTC.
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
        if left.contains(where: { $0.stepsBack == 0 }) { left.removeAll { $0.stepsBack > 0 } }
        // Few phones begin with a year of two digits. That counts if it brings the days closer.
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
        return year < firstYear ? nil : CalendarTime.days(year: year, month: month, day: day)
    }
}
