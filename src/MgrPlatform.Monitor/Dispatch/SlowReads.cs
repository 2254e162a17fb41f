using MgrPlatform.Commands;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Runs commands such as <c>report</c> on another thread in a large cluster, where they take longer than the other monitors wait for a
/// heartbeat. Only one runs at a time, because a result can have tens of megabytes.
/// </summary>
internal sealed class SlowReads(MonitorContext monitor)
{
    /// <summary>With fewer OSDs these commands take a few milliseconds.</summary>
    public const int LargeCluster = 1000;

    private MonitorOperation? _running;

    public bool IsBusy => _running is not null;

    /// <summary>
    /// Whether to run this command on another thread. That needs a driver that executes <see cref="MonitorEffect.Compute"/>, which
    /// is any driver that reports its loop's pressure.
    /// </summary>
    public bool Accepts(CommandVerdict.Read read) => read.Command.Snapshot is not null && monitor.Budget.Pressure is not null
        && read.Command.IsQuick?.Invoke(read.Call) != true
        && monitor.Service<OsdMapService>().Map.Client.MaxOsd >= LargeCluster;

    public void Start(MonitorOperation operation, CommandVerdict.Read read)
    {
        Func<CommandResult> work;
        try
        {
            work = read.Command.Snapshot!(read.Call);
        }
        catch (CommandException error)
        {
            work = () => Failure(error);
        }

        _running = operation;
        monitor.Effects.Add(new MonitorEffect.Compute(() => Run(work)));
    }

    /// <returns>The operation whose result has arrived.</returns>
    public MonitorOperation Finish()
    {
        var finished = _running ?? throw new InvalidOperationException("no command is running");
        _running = null;
        return finished;
    }

    private static CommandResult Run(Func<CommandResult> work)
    {
        try
        {
            return work();
        }
        catch (CommandException error)
        {
            return Failure(error);
        }
    }

    private static CommandResult Failure(CommandException error) => CommandResult.Failure(error.Errno, error.Message);
}
