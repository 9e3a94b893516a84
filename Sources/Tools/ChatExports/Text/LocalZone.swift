import Base
import Glibc

/// Turns local times into seconds since 1970, with the system's zone files.
struct LocalZone {
    /// The error for an export that needs a zone, if the operator has named none.
    static let question =
        "this export has local times: name their zone, such as --zone Europe/Berlin"

    private let name: String
    /// The offsets from UTC before and after the day that was converted last, in seconds.
    private var around = (day: Int.min, before: 0, after: 0)

    init(_ name: String) throws(ExportFailure) {
        self.name = name
        guard name != "UTC" else { return }
        let path = "\(getenv("TZDIR").map { String(cString: $0) } ?? "/usr/share/zoneinfo")/\(name)"
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
            try DiskFile(path).read(4, at: 0).equals("TZif")
        else {
            throw ExportFailure(
                "--zone \(name): no such zone. Zones have names such as Europe/Berlin or UTC,"
                    + " and come with the package tzdata")
        }
    }

    /// Converts a local time to UTC. When summer time ends, an hour occurs twice. The earlier time
    /// is chosen, unless it lies before `previous`, the UTC time of the preceding message. A time
    /// in the hour that is skipped when summer time begins gets the offset from before the change.
    mutating func seconds(of local: Int, after previous: Int) -> Int {
        guard name != "UTC" else { return local }
        let day = local / 86_400
        if day != around.day {
            around = (day, offset(at: (day - 1) * 86_400), offset(at: (day + 2) * 86_400))
        }
        guard around.before != around.after else { return local - around.before }
        let times = [around.before, around.after].filter { offset(at: local - $0) == $0 }
            .map { local - $0 }
        return times.first { $0 >= previous } ?? times.last ?? local - around.before
    }

    /// The zone's offset from UTC at this time, in seconds. Glibc takes a zone only from the
    /// environment. Changing that is safe, because nothing else in the program uses local time.
    private func offset(at seconds: Int) -> Int {
        setenv("TZ", ":\(name)", 1)
        tzset()
        var (time, parts) = (seconds, tm())
        localtime_r(&time, &parts)
        return parts.tm_gmtoff
    }
}
