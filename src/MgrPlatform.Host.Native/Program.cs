using MgrPlatform.CephTool;
using MgrPlatform.Cli;

return await CommandLine.RunAsync(ProgramName.AsSubcommand(args));
