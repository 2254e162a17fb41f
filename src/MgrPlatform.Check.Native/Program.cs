using MgrPlatform.CephTool;
using MgrPlatform.Cli;
using MgrPlatform.Cli.Plugins;

return CheckVerb.ParseUnhosted(args) is { } parsed
    ? await ToolProcess.RunAsync(token => Verbs.InvokeAsync(parsed, token))
    : SiblingProgram.Exec(SiblingProgram.Host, args);
