namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Decides when changed libraries reload a module. File times do not show who has written a file, so a copy that resumes after a pause
/// looks like a module that rewrites its libraries at each start. Each further reload therefore needs a longer quiet time. A copy
/// finishes within one of these times, whereas such a module uses them all up and is then left running.
/// </summary>
/// <param name="loaded">The libraries at the time when the module's own files were last accepted.</param>
internal sealed class LibraryWatch(LibraryStamp loaded)
{
    private static readonly TimeSpan[] QuietTimes =
        [TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(45), TimeSpan.FromMinutes(10)];

    /// <summary>Data that changes this soon after code is taken for a part of the same installation, and later data for a cache.</summary>
    private static readonly TimeSpan InstallTime = TimeSpan.FromSeconds(45);

    /// <summary>A change after this much quiet time begins again with the shortest wait.</summary>
    private static readonly TimeSpan ResetTime = TimeSpan.FromHours(1);

    private LibraryStamp _seen = loaded;
    private TimeSpan? _codeChangedAt;
    private TimeSpan _changedAt;
    private bool _isPending;
    private int _reloads;

    public enum Decision
    {
        None,
        Reload,

        /// <summary>The libraries have changed again after the last permitted reload. Returned once.</summary>
        GiveUp,
    }

    /// <summary>A reload is due so soon that the rare scans of an idle host would delay it noticeably.</summary>
    public bool NeedsScans => _isPending && _reloads < 2;

    /// <param name="isLoaded">False if the last load has failed. Any file may then be the one that it lacked.</param>
    public Decision Observe(LibraryStamp found, bool isLoaded, TimeSpan now)
    {
        if (found.Code != _seen.Code)
        {
            _codeChangedAt = now;
        }

        if (found != _seen && (!isLoaded || now - _codeChangedAt < InstallTime))
        {
            _reloads = now - _changedAt >= ResetTime ? 0 : _reloads;
            _changedAt = now;
            _isPending = true;
        }

        _seen = found;
        var mayReload = _reloads < QuietTimes.Length;
        if (!_isPending || (mayReload && now - _changedAt < QuietTimes[_reloads]))
        {
            return Decision.None;
        }

        _isPending = false;
        _reloads++;
        if (mayReload)
        {
            return Decision.Reload;
        }

        return _reloads == QuietTimes.Length + 1 ? Decision.GiveUp : Decision.None;
    }
}
