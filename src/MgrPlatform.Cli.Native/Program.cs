using MgrPlatform.CephTool;
using MgrPlatform.Cli.Native;

var verb = ProgramName.AsVerb(args);
return SmallTool.Answers(verb) && !ProgramName.AsksCephsVersion(verb) ? await SmallTool.RunAsync(verb) : WholeProgram.Become(args);
