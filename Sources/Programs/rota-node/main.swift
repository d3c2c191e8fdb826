// The entry point of `rota-node`.

internal import PeerNode
internal import Platform

DetachedThread.exitIfForbidden()
Terminal.exit(await NodeCommand.main(Array(CommandLine.arguments.dropFirst())))
