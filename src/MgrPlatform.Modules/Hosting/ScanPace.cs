using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Decides when the host's loop scans the plugin paths. Scans are rare while the kernel would report a change.</summary>
internal sealed class ScanPace : IDisposable
{
    /// <summary>Scans take a tenth of the time at most: a plugin with a large node_modules is checked less often.</summary>
    private const int PausePerScan = 9;

    /// <summary>For the changes that cause no event.</summary>
    private const int IntervalsPerIdleScan = 18;

    private readonly HostEnvironment _env;
    private readonly ModuleRegistry _registry;
    private readonly HostSignals _signals;
    private readonly ITimer? _saveTimer;
    private volatile bool _hasEvents;
    private volatile bool _mayBeSaved;
    private bool _isAwaitingSave;
    private TimeSpan _pausedUntil;
    private TimeSpan _earliest;
    private TimeSpan _latest;

    public ScanPace(HostEnvironment env, ModuleRegistry registry, HostSignals signals)
    {
        (_env, _registry, _signals) = (env, registry, signals);
        PlanNext(Interval);
        if (env.Options.ReloadsOnSave)
        {
            _saveTimer = env.Time.CreateTimer(OnSaveDelay, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        if (Interval > TimeSpan.Zero)
        {
            DirectoryEvents.Shared.Changed += OnEvents;
        }
    }

    private TimeSpan Interval => _env.Options.ScanInterval;

    /// <summary>Called in each turn. It keeps the loop polling while a scan is pending.</summary>
    public bool IsDue()
    {
        if (Interval <= TimeSpan.Zero)
        {
            return false;
        }

        if (_mayBeSaved && _env.Clock() >= _pausedUntil)
        {
            return true;
        }

        if (!_hasEvents && !_registry.NeedsScans)
        {
            return _env.Clock() >= _latest;
        }

        _signals.KeepPolling();
        return !Volatile.Read(ref _isAwaitingSave) && _env.Clock() >= _earliest;
    }

    public void Scan()
    {
        var start = _env.Clock();
        _hasEvents = false;
        _mayBeSaved = false;
        try
        {
            _registry.Scan(isFirst: false);
        }
        finally
        {
            var pause = (_env.Clock() - start) * PausePerScan;
            _pausedUntil = _env.Clock() + pause;
            PlanNext(pause > Interval ? pause : Interval);
        }
    }

    public void Dispose()
    {
        DirectoryEvents.Shared.Changed -= OnEvents;
        _saveTimer?.Dispose();
    }

    private void PlanNext(TimeSpan pause)
    {
        _earliest = _env.Clock() + pause;
        _latest = _earliest + (Interval * (IntervalsPerIdleScan - 1));
    }

    private void OnEvents()
    {
        if (_saveTimer is not null && !Interlocked.Exchange(ref _isAwaitingSave, true))
        {
            _saveTimer.Change(EditorSave.Delay, Timeout.InfiniteTimeSpan);
        }

        _hasEvents = true;
        _signals.KeepPolling();
    }

    private void OnSaveDelay(object? state)
    {
        _mayBeSaved = true;
        Volatile.Write(ref _isAwaitingSave, false);
        _signals.Wake();
    }
}
