/// The date and the time with which WhatsApp begins a message, in the form of any phone.
struct WhatsAppStamp {
    /// The format that all timestamps of one export share.
    struct Form: Equatable {
        /// The punctuation in and around the timestamp, without spaces.
        var signs = ""
        /// Which number of the date has four digits.
        var longYear: Int?
        var hasDayPart = false
        var isOfIPhone = false
    }

    /// The part of the day that a word beside the time names. "am" counts as `morning`, and "pm" as
    /// `evening`.
    private enum DayPart { case morning, noon, evening, night }

    /// The words for parts of the day, such as "am" and "pm", in lower case and without dots and
    /// spaces.
    private static let dayParts: [String: DayPart] = {
        let words: [DayPart: String] = [
            .morning: """
            am vorm morgens vormittags inthemorning ap fm de dop öö πμ дп утра ص صباحًا قبلازظهر \
            上午 早上 清晨 凌晨 午前 오전 sa pg pagi damanhã damadrugada delamañana delamadrugada \
            dumatin सुबह पूर्वाह्न
            """,
            .noon: "noon mittags 中午 siang meiodia delmediodía ظهرًا दोपहर дня",
            .evening: """
            pm nachm nachmittags abends intheafternoon intheevening ip em du odp ös μμ пп вечера \
            م مساءً بعدازظهر 下午 傍晚 午後 오후 ch ptg sore datarde delatarde dusoir शाम अपराह्न
            """,
            .night: "atnight midnight nachts 晚上 午夜 malam danoite delanoche ليلاً रात ночи",
        ]
        var table: [String: DayPart] = [:]
        for (part, list) in words {
            for word in list.split(separator: " ") { table[String(word)] = part }
        }
        return table
    }()
    /// Words beside the time that say nothing about it: those for "at", "o'clock" and "year".
    private static let fillers: Set<String> = [
        "", "klo", "kl", "à", "às", "um", "uhr", "г", "ч", "น",
    ]

    private(set) var form = Form()
    /// The dash before the author's name. `form` has a hyphen for any kind of dash.
    private(set) var dash: Unicode.Scalar?
    /// The three numbers of the date, in the order in which the line has them.
    private(set) var date: [Int] = []
    private(set) var secondsOfDay = 0
    /// A word beside the time that is not in `dayParts`, and may mean morning or evening.
    private(set) var unknownWord: String?
    private var unread: Substring.UnicodeScalarView

    /// What follows the stamp.
    var rest: String { String(unread) }

    init?(_ line: String) {
        unread = line[...].unicodeScalars
        form.isOfIPhone = take(from: "[")
        for place in 0..<3 {
            guard place == 0 || take(from: "./-"), let number = number() else { return nil }
            if number > 999 { form.longYear = place }
            date.append(number)
        }
        let before = word()
        guard let hour = number(), take(from: ":.h"), let minute = number() else { return nil }
        var (ahead, second) = (self, Int?.none)
        if ahead.take(from: ":."), ahead.unread.first.flatMap(Self.digit) != nil {
            second = ahead.number()
            self = ahead
        }
        guard hour <= 24, minute < 60, second ?? 0 < 60,
            let after = end(mayBeBare: second != nil)
        else { return nil }
        secondsOfDay = (hourOfDay(hour, [before, after]) * 60 + minute) * 60 + (second ?? 0)
    }

    /// Whether the character is invisible: a mark for the direction of writing, or a byte-order
    /// mark.
    static func isMark(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x200E, 0x200F, 0x061C, 0x202A...0x202E, 0x2066...0x2069, 0xFEFF: true
        default: false
        }
    }

    /// Reads up to the author's name, and returns the word after the time. Nil if the line does not
    /// go on like a timestamp.
    ///
    /// - Parameter mayBeBare: whether the name may follow after only a space, without a dash.
    private mutating func end(mayBeBare: Bool) -> String? {
        var ahead = self
        let after = ahead.word()
        let isKnown = Self.fillers.contains(after) || Self.dayParts[after] != nil
        if form.isOfIPhone {
            guard ahead.take(from: "]") else { return nil }
        } else if isKnown, ahead.take(from: ":") {
            // The form "date, time: Name: text" has no brackets, but counts as an iPhone's too.
            ahead.form.isOfIPhone = true
        } else if !ahead.takeDash() || ahead.unread.first?.properties.isWhitespace == false {
            // Some phones put the name right after the seconds.
            guard mayBeBare, unread.popFirst() == " " else { return nil }
            return ""
        }
        self = ahead
        if unread.first?.properties.isWhitespace == true { unread = unread.dropFirst() }
        return after
    }

    /// Converts the hour to a 24-hour clock, by the words before and after the time. For example,
    /// "1 noon" is 13, "11 at night" is 23, and "2 at night" is 2.
    private mutating func hourOfDay(_ hour: Int, _ words: [String]) -> Int {
        guard let word = words.first(where: { !Self.fillers.contains($0) }) else {
            return hour % 24
        }
        form.hasDayPart = true
        guard hour <= 12 else { return hour % 24 }
        switch Self.dayParts[word] {
        case .morning: return hour % 12
        case .noon: return hour >= 10 ? hour : hour + 12
        case .evening: return hour % 12 + 12
        case .night: return hour % 12 < 6 ? hour % 12 : hour + 12
        case nil:
            unknownWord = word
            return hour
        }
    }

    private mutating func skipSpaces() {
        unread = unread.drop { $0.properties.isWhitespace || Self.isMark($0) }
    }

    private mutating func take(from signs: String) -> Bool {
        skipSpaces()
        guard let sign = unread.first, signs.unicodeScalars.contains(sign) else { return false }
        form.signs.unicodeScalars.append(sign)
        unread = unread.dropFirst()
        return true
    }

    private mutating func takeDash() -> Bool {
        guard take(from: "-‐‑‒–—―−") else { return false }
        dash = form.signs.unicodeScalars.removeLast()
        form.signs += "-"
        return true
    }

    private static func digit(_ scalar: Unicode.Scalar) -> Int? {
        if scalar.isASCII { return scalar.value &- 0x30 < 10 ? Int(scalar.value - 0x30) : nil }
        guard scalar.properties.numericType == .decimal else { return nil }
        return scalar.properties.numericValue.map { Int($0) }
    }

    /// Up to four digits of any script.
    private mutating func number() -> Int? {
        skipSpaces()
        var (value, count) = (0, 0)
        while count < 4, let digit = unread.first.flatMap(Self.digit) {
            (value, count, unread) = (10 * value + digit, count + 1, unread.dropFirst())
        }
        return count > 0 ? value : nil
    }

    /// The letters up to the next digit or sign, in lower case and without dots and spaces.
    private mutating func word() -> String {
        var letters = ""
        while letters.utf8.count < 40 {
            if take(from: ",،") { continue }
            guard let next = unread.first,
                next == "." || next.properties.isAlphabetic || next.properties.isGraphemeExtend
            else { break }
            if next != "." { letters.unicodeScalars.append(next) }
            unread = unread.dropFirst()
        }
        return letters.lowercased()
    }
}
