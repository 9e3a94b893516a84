ChaosCommand.run(CommandLine.arguments)
