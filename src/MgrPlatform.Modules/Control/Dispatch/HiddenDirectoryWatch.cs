using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>Keeps each module's <see cref="CodeSource"/> current, and reports a change to a directory that is not loaded.</summary>
internal sealed class HiddenDirectoryWatch(HostEnvironment env)
{
    /// <summary>One save can take several scans, and should be reported once.</summary>
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(1);

    private Dictionary<string, (ulong Stamp, TimeSpan? EditedAt)> _known = [];
    private HashSet<string> _justEdited = [];

    /// <summary>Compares the hidden directories of the scan that has just finished with those of the previous one.</summary>
    public void Compare()
    {
        var before = _known;
        _known = [];
        _justEdited = [];
        foreach (var hidden in env.Files.Hidden)
        {
            // An update of Ceph's packages is not a user's edit.
            var isEdited = before.TryGetValue(hidden.Folder, out var known) && known.Stamp != hidden.Stamp && !hidden.IsPartOfCeph;
            _known[hidden.Folder] = (hidden.Stamp, isEdited ? env.Clock() : known.EditedAt);
            if (isEdited && (known.EditedAt is not { } earlier || env.Clock() - earlier >= QuietPeriod))
            {
                _justEdited.Add(hidden.Folder);
            }
        }
    }

    public void Update(ModuleAgent agent, Plugin loaded, bool isPackage)
    {
        var directories = env.Files.Hidden
            .Where(hidden => hidden.Name == loaded.Name && hidden.Folder != loaded.Folder)
            .Select(hidden => new HiddenDirectory(hidden.Folder, hidden.IsPartOfCeph, _known[hidden.Folder].EditedAt is not null));
        var source = new CodeSource(isPackage, [.. directories]);
        agent.Source = source;
        foreach (var edited in source.Hidden.Where(hidden => _justEdited.Contains(hidden.Path) && agent.Snapshot.Role == ModuleRole.Active))
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"not reloaded: {source.Explain(loaded, edited)}");
        }
    }
}
