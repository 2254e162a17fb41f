using MgrPlatform.CephTool;
using MgrPlatform.Cli;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Cli.Sidecar;

if (RunVerb.IsUnhosted(args))
{
    return await ToolProcess.RunAsync(token => RunVerb.RunAsync(args, templates: null, token));
}

return CheckVerb.ParseUnhosted(args) is { } parsed
    ? await ToolProcess.RunAsync(token => Verbs.InvokeAsync(parsed, token))
    : SiblingProgram.Exec(SiblingProgram.Host, args);
