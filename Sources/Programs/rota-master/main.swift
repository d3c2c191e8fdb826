// The entry point of `rota-master`.

internal import Master
internal import Platform

DetachedThread.exitIfForbidden()
Terminal.exit(await MasterCommand.main(Array(CommandLine.arguments.dropFirst())))
