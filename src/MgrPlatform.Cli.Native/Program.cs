using MgrPlatform.CephTool;

var verb = ProgramName.AsVerb(args);
return SmallTool.Answers(verb) && !ProgramName.AsksCephsVersion(verb)
    ? await SmallTool.RunAsync(verb)
    : SiblingProgram.Exec(SiblingProgram.For(verb), args);
