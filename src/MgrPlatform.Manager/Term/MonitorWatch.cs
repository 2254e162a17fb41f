using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.State;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Notices that the monitors are lost. A monitor sends the active manager a digest every few seconds, but only while it is in a quorum, so
/// silence covers stopped monitors, a lost quorum and a cut network alike. Owned by the term's loop.
/// </summary>
/// <param name="apply">Shows modules an event as if the monitors had sent it.</param>
internal sealed partial class MonitorWatch(ClusterState state, Action<MonitorEvent> apply, ILogger logger)
{
    private TimeSpan _silence;
    private bool _isLost;

    /// <summary>An early sign of an outage, which an election can also cause.</summary>
    public bool IsDigestLate => _silence > TermOptions.DigestTimeout(state.Config);

    /// <summary>A digest has arrived, and has replaced whatever this class showed.</summary>
    public void OnDigest()
    {
        if (_isLost)
        {
            Returned(logger, OutageDigest.Code);
        }

        (_silence, _isLost) = (TimeSpan.Zero, false);
    }

    /// <summary>Counts ticks instead of reading a clock, so that a manager that was suspended does not blame the monitors.</summary>
    public void OnTick(TimeSpan period)
    {
        _silence += period;
        var timeout = TermOptions.MonitorTimeout(state.Config);
        if (!_isLost && _silence > timeout)
        {
            _isLost = true;
            Lost(logger, timeout.TotalSeconds, OutageDigest.Code);
            apply(OutageDigest.Create(state, timeout));
        }
    }

    [LoggerMessage(
        EventId = 3331,
        Level = LogLevel.Error,
        Message = "No contact with a monitor quorum for {Seconds} s; reporting {Code} to modules")]
    private static partial void Lost(ILogger logger, double seconds, string code);

    [LoggerMessage(EventId = 3332, Level = LogLevel.Information, Message = "The monitors are reachable again; {Code} is cleared")]
    private static partial void Returned(ILogger logger, string code);
}
