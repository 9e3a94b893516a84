import Base
import ChatTypes

extension GroupSettings {
    func writeMembers(into json: inout JSONWriter) {
        json.member("avatar", ifAny: avatar)
        json.member("about", ifAny: about)
        json.member("post", ifAny: posting?.jsonName)
        json.member("slow_s", ifAny: slowSeconds.map { UInt64($0) })
        json.member("expire_s", ifAny: expireSeconds.map { UInt64($0) })
        json.member("sealed", ifTrue: isSealed)
        if let isFrozen { json.member("frozen", isFrozen) }
        json.member("data", document: data?.json)
    }

    /// Reads the settings that a new group chat takes.
    init(ofNewGroup fields: Fields) throws(ErrorReport) {
        self.init(
            avatar: try fields.optionalText("avatar"), about: try fields.optionalText("about"),
            posting: try fields.optionalChoice("post"),
            slowSeconds: try fields.optionalNumber("slow_s").map { UInt32(clamping: $0) })
    }

    /// The JSON names of the settings that are given.
    package var fieldNames: [String] {
        let isGiven: KeyValuePairs<String, Bool> = [
            "avatar": avatar != nil, "about": about != nil, "post": posting != nil,
            "slow_s": slowSeconds != nil, "expire_s": expireSeconds != nil, "sealed": isSealed,
            "frozen": isFrozen != nil, "data": data != nil,
        ]
        return isGiven.filter(\.value).map(\.key)
    }

    init(_ fields: Fields) throws(ErrorReport) {
        try self.init(ofNewGroup: fields)
        expireSeconds = try fields.optionalNumber("expire_s").map { UInt32(clamping: $0) }
        isSealed = try fields.optionalFlag("sealed") ?? false
        isFrozen = try fields.optionalFlag("frozen")
        data = try fields.appData()
    }
}
