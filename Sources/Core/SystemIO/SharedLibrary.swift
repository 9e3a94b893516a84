import Glibc

/// A library of the system that is loaded at run time. It stays until the process ends.
struct SharedLibrary {
    private let handle: UnsafeMutableRawPointer

    /// Nil if the system lacks it.
    init?(_ name: String) {
        guard let handle = dlopen(name, RTLD_NOW) else { return nil }
        self.handle = handle
    }

    /// A function of this library, or of one that it needs. `Call` has the size of an address.
    func find<Call>(_ symbol: String) -> Call? {
        dlsym(handle, symbol).map { unsafeBitCast($0, to: Call.self) }
    }
}
