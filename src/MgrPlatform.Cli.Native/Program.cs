using MgrPlatform.CephTool;

var verb = ProgramName.AsVerb(args);
return SmallTool.Answers(verb) && !ProgramName.AsksCephsVersion(verb)
    ? await SmallTool.RunAsync(verb)
    : SiblingProgram.Become(SiblingProgram.For(verb), args);
