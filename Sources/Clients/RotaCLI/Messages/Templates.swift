// Commands for message templates.

internal import API
internal import CommandTable
internal import Manifests
internal import Messages
internal import Vocabulary

extension TemplateSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Templates for messages"
        noun.example = ("alert", ["title=News of {{job}}"])
        noun.columns = [.field(TemplateParts.self, \.title)]
        let command = Command(
            "template preview",
            "Render a template with data from a past run",
            arguments: [noun.name, RotaTable.runID],
            options: [RotaTable.language],
            examples: [Example("rota template preview alert 01JD8ZQ4V0000000000000000A")]
        )
        noun.ownVerbs = [command.handled(by: preview)]
    }

    private static func preview(_ session: Session) async throws(Failure) {
        let given = session.invocation
        let name = given.value(ObjectNoun(.template).name)
        var query = TemplatePreviewQuery()
        query.run = RunID(given.run)
        query.language = given.text(RotaTable.language) ?? MessageLanguage.english.rawValue
        let filled = try await session.api.get(Endpoints.previewTemplate(name, query: query))
        session.print(filled.value, as: "template/\(name)") { filled.text.lines(prefixedBy: "") }
    }
}
