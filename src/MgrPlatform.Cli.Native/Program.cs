using MgrPlatform.CephTool;

var subcommand = ProgramName.AsSubcommand(args);
return FastEntryPoint.Replies(subcommand) && !ProgramName.AsksCephsVersion(subcommand)
    ? await FastEntryPoint.RunAsync(subcommand)
    : SiblingProgram.Exec(SiblingProgram.For(subcommand), args);
