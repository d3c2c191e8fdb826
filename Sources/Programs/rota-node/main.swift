// The entry point of `rota-node`.

internal import PeerNode
internal import Platform

Terminal.exit(await NodeCommand.main(Array(CommandLine.arguments.dropFirst())))
