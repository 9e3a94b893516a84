import Base
import Glibc

/// The checkout that the tests were built from.
public enum Repository {
    /// A build with `ROOKERY_CACHE` sees the sources at a path that is empty afterwards. So
    /// `#filePath` counts only if the test program is outside the checkout.
    private static let root: String = {
        guard let program = realpath("/proc/self/exe", nil) else {
            unreachable("cannot find the test program: errno \(errno)")
        }
        defer { free(program) }
        guard let root = checkout(above: String(cString: program)) ?? checkout(above: #filePath)
        else { unreachable("there is no Package.swift above the test program") }
        return root
    }()

    /// The absolute path of a file or folder, given its path from the folder of `Package.swift`.
    public static func path(_ relativePath: String) -> String { root + "/" + relativePath }

    private static func checkout(above path: String) -> String? {
        guard let slash = path.lastIndex(of: "/") else { return nil }
        let folder = String(path[..<slash])
        return access(folder + "/Package.swift", F_OK) == 0 ? folder : checkout(above: folder)
    }
}
