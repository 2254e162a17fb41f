using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Runs.Runtimes.Debugging;

/// <summary>A run that <c>mgrp_debug.py</c> or <c>mgrp-shared</c> starts. Either may be paused, so the start has no timeout.</summary>
internal sealed class DebuggedRun : IRunProcess
{
    private readonly long _number = Launcher.NextId();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Launcher _launcher;
    private readonly RunLaunch _launch;

    private DebuggedRun(Launcher launcher, RunLaunch launch)
    {
        (_launcher, _launch) = (launcher, launch);
        Exited = Task.WhenAny(_exited.Task, launcher.Ended).Unwrap();
    }

    public int? Id { get; private set; }

    public Task<string> Exited { get; }

    public static async Task<IRunProcess> StartAsync(Launcher launcher, RunLaunch launch, bool waits, CancellationToken cancellationToken)
    {
        var run = new DebuggedRun(launcher, launch);
        var order = new JsonObject
        {
            ["language"] = launch.Plan.Engine, ["environment"] = launch.EnvironmentAsJson(), ["wait_for_debugger"] = waits,
        };
        launcher.Order(run._number, order, run.OnEvent);
        try
        {
            await Task.WhenAny(run._started.Task, run.Exited).WaitAsync(cancellationToken);
            return run;
        }
        catch (OperationCanceledException)
        {
            await run.DisposeAsync();
            throw;
        }
    }

    public void Kill() => _launcher.Order(_number, []);

    public async ValueTask DisposeAsync()
    {
        Kill();
        if (Id is { } id && id != _launcher.Id)
        {
            await ChildFamily.EndMarkedAsync(_launch.Environment[ChildFamily.Mark], id);
        }
    }

    private void OnEvent(JsonElement message)
    {
        if (message.TryGetProperty("text", out var text))
        {
            _launch.Print(message.GetProperty("stream").GetInt32(), text.GetString()!);
        }
        else if (message.TryGetProperty("pid", out var id))
        {
            Id = id.GetInt32();
            _started.TrySetResult();
        }
        else
        {
            _exited.TrySetResult(IRunProcess.Describe(message));
        }
    }
}
