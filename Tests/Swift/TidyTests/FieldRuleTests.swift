import Testing

@Suite struct FieldRuleTests {
    @Test("stored values gain fields only as an AddedField")
    func project() {
        let files = Project.shared.files
        let count = files.map(FieldRules.additionsCount).reduce(0, +)
        #expect(count <= FieldRules.additionsMaximum, "use write(added:_:before:)")
        #expect(files.flatMap(FieldRules.anchors).map(\.description) == [])
    }

    @Test("an addition and a further anchor are found, and comments are not")
    func findings() {
        let text = """
            writer.write(
                addition: thread)
            writer.write(ByteWriter.additionTag)  // no write(addition:), and no FieldAnchor
            extension UserID: FieldAnchor {}
            """
        let file = SourceFile(path: "Sources/Chat/Messages/Example.swift", text: text)
        #expect(FieldRules.additionsCount(in: file) == 2)
        #expect(FieldRules.anchors(in: file).map(\.line) == [4])
    }
}
