import ReferencePages
import CommandTable
import Testing

@Suite struct `A page of the reference` {
    private let page = CommandTable(
        program: "post",
        version: "1",
        summary: "Sends parcels",
        commands: [
            Command(
                "send",
                "Sends <one> parcel",
                arguments: [Argument("TO", "A name, or a*b|c")],
                options: [.number("grams", short: "g", "N", "Its weight", in: 1...900)],
                examples: [Example("post send ada", "To Ada")]
            ),
            Command("debug", "For its makers", visibility: .hidden),
        ]
    ).referencePage(introduction: ["First."]) { ["Last of \($0.path[0])."] }

    @Test func `has each listed command with its options' bounds, its examples and its notes`() {
        for part in [
            "# post\n\nSends parcels.\n\nFirst.", "[`post send`](#post-send)", "### post send",
            "| `-g, --grams N` | Its weight; from 1 to 900 |",
            "    # To Ada\n    post send ada\n\nLast of send.\n",
        ] {
            #expect(page.contains(part), "\(part)")
        }
        #expect(!page.contains("debug"))
    }

    @Test func `escapes special characters`() {
        #expect(page.contains(#"Sends \<one> parcel."#))
        #expect(page.contains(#"| `TO` | A name, or a\*b\|c |"#))
    }
}
