using MgrPlatform.CephTool;
using MgrPlatform.Cli.AsCeph;

return MonitorProcess.Parse(ProgramName.AsVerb(args)) is { } monitor
    ? await monitor.RunAsync()
    : SiblingProgram.Exec(SiblingProgram.Host, args);
