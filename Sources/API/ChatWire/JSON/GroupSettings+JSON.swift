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
        json.member("data", document: data?.json)
    }

    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            avatar: try fields.optionalText("avatar"), about: try fields.optionalText("about"),
            posting: try fields.optionalChoice("post"),
            slowSeconds: try fields.optionalNumber("slow_s").map { UInt32(clamping: $0) })
        expireSeconds = try fields.optionalNumber("expire_s").map { UInt32(clamping: $0) }
        isSealed = try fields.optionalFlag("sealed") ?? false
        data = try fields.appData()
    }
}
