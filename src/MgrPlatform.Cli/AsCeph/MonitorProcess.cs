using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.Monitors;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>The entry point of <c>mgrp-mon</c>, which contains only <c>mgrp mon run</c> and <c>ceph-mon</c>.</summary>
internal sealed class MonitorProcess(Func<CancellationToken, Task<int>> run)
{
    /// <returns>Null for other subcommands, help and invalid arguments, which <c>mgrp-host</c> handles.</returns>
    public static MonitorProcess? Parse(string[] args)
    {
        if (args is [ProgramName.Monitor, .. var arguments])
        {
            return new MonitorProcess(token => new CephMonitor().RunAsync(arguments, token));
        }

        if (args is not ["mon", "run", ..])
        {
            return null;
        }

        var parsed = MonRunVerb.Create().Parse(args[1..]);
        return parsed.Errors is [] ? new MonitorProcess(token => Verbs.InvokeAsync(parsed, token)) : null;
    }

    public Task<int> RunAsync()
    {
        PrivateLibrary.ArrangeForSqlite();
        return ToolProcess.RunAsync(run, isDaemon: true);
    }
}
