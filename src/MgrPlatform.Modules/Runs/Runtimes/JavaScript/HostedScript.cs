using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Script;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.JavaScript;

/// <summary>A JavaScript module on a thread of the manager.</summary>
internal sealed class HostedScript(RunLaunch launch, ModuleHostOptions options, Action<string> reportLeak) : IRunProcess
{
    private readonly ScriptRun _run = ScriptRun.Start(
        new ScriptOptions(Path.Combine(options.SdkDirectory, "javascript"), launch.Environment, launch.Print));

    public int? Id => null;

    public Task<string> Exited => field ??= DescribeAsync();

    public void Kill() => _run.Exit();

    public async ValueTask DisposeAsync()
    {
        Kill();
        if (!await _run.Ended.CompletesWithinAsync(options.AbortTimeout))
        {
            reportLeak($"module '{launch.Start.Plugin.Name}', run {launch.Start.Run}: its thread cannot be stopped and is still running");
        }
    }

    private async Task<string> DescribeAsync() => IRunProcess.Describe(await _run.ExitCode);
}
