public import Base

/// The content of `/rookery/format`: the cluster format in force, as `{"format":3}`. From format 4
/// on it also has the key `cluster_id`.
public struct FormatTable: Hashable, Sendable {
    public var format: ClusterFormat
    /// Nil until a controller has written it.
    public var clusterID: ClusterID?

    public init(_ format: ClusterFormat, clusterID: ClusterID? = nil) {
        (self.format, self.clusterID) = (format, clusterID)
    }

    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 16)
        json.beginObject()
        json.member("format", UInt64(format.rawValue))
        if let clusterID { json.member("cluster_id", "\(clusterID)") }
        json.endObject()
        return json.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let object = try JSONValue.parsed(bytes)
        guard let number = object["format"]?.integer.flatMap({ UInt8(exactly: $0) }), number > 0
        else {
            throw .invalid(what: "a cluster format", offset: 0)
        }
        format = ClusterFormat(number)
        clusterID = object["cluster_id"]?.string.flatMap { ClusterID($0) }
    }
}
