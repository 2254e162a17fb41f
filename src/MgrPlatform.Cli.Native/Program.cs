using MgrPlatform.CephTool;

var subcommand = ProgramName.AsSubcommand(args);
return SmallTool.Replies(subcommand) && !ProgramName.AsksCephsVersion(subcommand)
    ? await SmallTool.RunAsync(subcommand)
    : SiblingProgram.Exec(SiblingProgram.For(subcommand), args);
