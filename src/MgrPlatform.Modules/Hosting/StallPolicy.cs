using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Hosting;

/// <summary>
/// Decides whether a stalled host exits. It cannot repair itself, so it normally does. But stored data would stall every manager in turn,
/// so a host that stalls again soon after such an exit keeps serving commands. Thread-safe.
/// </summary>
internal sealed partial class StallPolicy(HostEnvironment env, ModuleDirectory modules)
{
    public static readonly TimeSpan RepeatWindow = TimeSpan.FromHours(1);

    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _exit = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isServing;
    private bool _isExiting;
    private DateTimeOffset? _lastTolerated;

    /// <summary>Fails with a <see cref="StallException"/> when the process must exit.</summary>
    public Task Exit => _exit.Task;

    /// <summary>False on a standby, during a failover and during a stop. Such a host serves nothing, so it always exits.</summary>
    public bool IsServing
    {
        get => _isServing;
        set => _isServing = value;
    }

    public void OnStall(string step)
    {
        lock (_lock)
        {
            if (_isExiting)
            {
                return;
            }

            var now = env.Time.GetUtcNow();
            var lastExit = StallRecord.Records.Find(env.Backend.Store, env.Backend.Identity.ManagerId).Value?.Time;
            bool IsRecent(DateTimeOffset? time) => time is { } known && (now - known).Duration() < RepeatWindow;
            if (IsServing && (IsRecent(lastExit) || IsRecent(_lastTolerated)))
            {
                if (!IsRecent(_lastTolerated))
                {
                    Continuing(env.Logger, step);
                }

                _lastTolerated = now;
                return;
            }

            _isExiting = true;
        }

        _ = ExitAsync(new StallException("the module host", step));
    }

    private async Task ExitAsync(StallException stall)
    {
        // On another thread, because whatever blocks the loop may block the log or the store too.
        var reporting = Task.Run(() => ReportAsync(stall));
        await reporting.WaitAsync(StoreTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _exit.SetException(stall);
    }

    private Task ReportAsync(StallException stall)
    {
        var states = string.Join(", ", modules.All
            .Where(static agent => agent.State != ModuleState.Disabled)
            .Select(static agent => $"{agent.Name} {agent.State.ToString().ToLowerInvariant()}"));
        Exiting(env.Logger, stall.Message, states);
        var record = new StallRecord(StallRecord.CurrentFormat, env.Time.GetUtcNow());
        return IsServing
            ? StallRecord.Records.PutAsync(env.Backend, env.Backend.Identity.ManagerId, record, CancellationToken.None)
            : Task.CompletedTask;
    }

    [LoggerMessage(EventId = 4092, Level = LogLevel.Critical, Message = "Exiting, because {Stall}. Enabled modules: [{Modules}]")]
    private static partial void Exiting(ILogger logger, string stall, string modules);

    [LoggerMessage(
        EventId = 4093,
        Level = LogLevel.Error,
        Message = "The step '{Step}' has stalled, and this process keeps running, because a restart for a stall within the last hour did "
            + "not help. Check the plugin directories, and the modules and keys that were changed last")]
    private static partial void Continuing(ILogger logger, string step);
}
