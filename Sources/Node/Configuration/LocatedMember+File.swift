import Base

extension LocatedMember {
    /// The top-level keys of a configuration file, as they are written there.
    static func all(inFile path: String) throws(ConfigurationFailure) -> [LocatedMember] {
        let bytes: [UInt8]
        do throws(FileAccess.Failure) {
            bytes = try FileAccess.read(
                PathResolver.current.expandingHome(path),
                bytesMaximum: ClusterConfiguration.fileBytesMaximum)
        } catch {
            throw ConfigurationFailure(file: path, error.message)
        }
        return try ConfigurationReader.root(of: bytes, file: path).members
    }
}
