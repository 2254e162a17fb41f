using System.Collections.Concurrent;
using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>Watches the cluster's packages and the plugin paths, in this order, and notifies the agents of changes.</summary>
internal sealed partial class PluginScanner(
    HostEnvironment env, FeatureRegistry features, BuildInputs inputs, Func<string, ModuleAgent> agentFor)
{
    /// <summary>How long a folder may be missing while it is being replaced with a new copy.</summary>
    private static readonly TimeSpan AbsenceGracePeriod = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, (ulong Stamp, TimeSpan Since)> _changing = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ulong> _inputRevisions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LibraryWatch> _libraries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _absentSince = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Task<string?>> _loads = new(StringComparer.Ordinal);
    private readonly HashSet<string> _removed = new(StringComparer.Ordinal);
    private readonly HiddenDirectoryWatch _hidden = new(env);
    private volatile bool _isChanging;
    private ImmutableDictionary<string, string> _packages = [];
    private ImmutableSortedDictionary<string, Plugin> _catalog = ImmutableSortedDictionary<string, Plugin>.Empty;

    /// <summary>Modules whose package is being fetched.</summary>
    public ImmutableHashSet<string> Coming { get; private set; } = [];

    /// <summary>A change is in progress, or the kernel would not report one to an enabled module. Thread-safe.</summary>
    public bool NeedsScans => _isChanging || env.Files.NeedsScans(env.Backend.EnabledModules);

    public bool Has(string name) => _catalog.ContainsKey(name);

    /// <summary>The module has no files because an operator has removed its package.</summary>
    public bool WasRemoved(string name) => _removed.Contains(name);

    /// <summary>The result of loading the module's last change on disk: null if it runs, or else the reason.</summary>
    public Task<string?> LoadOf(string name) => _loads.GetValueOrDefault(name) ?? Task.FromResult<string?>(null);

    /// <summary>Scans when a package was added or removed.</summary>
    public void FollowPackages()
    {
        var state = features.FollowPackages(false);
        if (state.Folders.Count != _packages.Count || state.Folders.Except(_packages).Any() || !state.Coming.SetEquals(Coming))
        {
            Scan(isFirst: false);
        }
    }

    /// <summary>Compares the plugin paths with what is known.</summary>
    /// <param name="isFirst">No module runs yet, so every directory is accepted immediately.</param>
    /// <param name="atOnce">A module that is about to be reloaded. Its directory is accepted immediately.</param>
    public void Scan(bool isFirst, string? atOnce = null)
    {
        var state = features.FollowPackages(true);
        var (packages, _, _, coming) = state;
        ImmutableSortedDictionary<string, Plugin> found;
        try
        {
            found = env.Files.Scan([.. packages.Values, .. env.Options.PluginPaths], readsAll: atOnce is not null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.ScanFailed(env.Logger, error.Message);
            return;
        }

        _hidden.Compare();
        found = found.RemoveRange(found.Values.Where(plugin => IsHidden(plugin, state)).Select(static plugin => plugin.Name));
        foreach (var known in _catalog.Values.Where(known => !packages.ContainsKey(known.Name) && !_packages.ContainsKey(known.Name)))
        {
            if (FindRetained(known, found.GetValueOrDefault(known.Name), isRequested: known.Name == atOnce) is { } retained)
            {
                found = found.SetItem(known.Name, retained);
            }
        }

        // A folder must not run, even briefly, in place of a package that is being fetched.
        foreach (var plugin in found.Values.Where(plugin => !coming.Contains(plugin.Name)))
        {
            _absentSince.Remove(plugin.Name);
            if (plugin.Name == atOnce)
            {
                inputs.RequestRebuild(plugin.Folder);
                _libraries[plugin.Name] = new LibraryWatch(plugin.Libraries);
            }

            var revision = inputs.ReadRevision(plugin.Folder);
            if (_catalog.TryGetValue(plugin.Name, out var known) && _inputRevisions[plugin.Name] == revision
                && known.Stamp == plugin.Stamp && known.Folder == plugin.Folder && known.Problem == plugin.Problem)
            {
                _changing.Remove(plugin.Name);
                _hidden.Update(agentFor(plugin.Name), plugin, packages.ContainsKey(plugin.Name));
                if (!packages.ContainsKey(plugin.Name))
                {
                    FollowLibraries(plugin);
                }
            }
            else if (isFirst || IsWhole(plugin.Name) || IsSaved(known, plugin) || HasSettled(plugin.Name, plugin.Stamp + revision))
            {
                _changing.Remove(plugin.Name);
                _inputRevisions[plugin.Name] = revision;
                _hidden.Update(agentFor(plugin.Name), plugin, packages.ContainsKey(plugin.Name));
                Accept(plugin, isNews: !isFirst && plugin.Name != atOnce);
            }
        }

        // A package whose files were deleted is fetched again, and keeps running meanwhile.
        foreach (var gone in _catalog.Values.Where(plugin => !found.ContainsKey(plugin.Name) && !packages.ContainsKey(plugin.Name)))
        {
            _absentSince.TryAdd(gone.Name, env.Clock());
            if (IsWhole(gone.Name) || env.Clock() - _absentSince[gone.Name] > AbsenceGracePeriod)
            {
                Withdraw(gone);
                if (_packages.ContainsKey(gone.Name) && !state.Versions.ContainsKey(gone.Name))
                {
                    _removed.Add(gone.Name);
                }
            }
        }

        (_packages, Coming) = (packages, coming);
        _isChanging = _absentSince.Count > 0 || _changing.Keys.Any(found.ContainsKey)
            || _libraries.Values.Any(static watch => watch.NeedsScans);

        bool IsWhole(string name) =>
            name == atOnce || Coming.Contains(name) || packages.GetValueOrDefault(name) != _packages.GetValueOrDefault(name);
    }

    /// <summary>A directory runs instead of a package that this manager lacks only if it is the version before that package.</summary>
    private static bool IsHidden(Plugin found, MirrorState state) =>
        state.Folders.TryGetValue(found.Name, out var folder) ? found.Folder != folder : state.Upgraded.Contains(found.Name);

    private bool IsSaved(Plugin? known, Plugin found) => env.Options.ReloadsOnSave && found.Problem is null
        && known?.Folder == found.Folder && EditorSave.IsComplete(inputs.ReadVersions(found.Folder));

    /// <summary>A changed folder may be half written, so it must look the same for a while.</summary>
    private bool HasSettled(string name, ulong stamp)
    {
        if (_changing.TryGetValue(name, out var seen) && seen.Stamp == stamp)
        {
            return env.Clock() - seen.Since >= env.Options.ScanInterval;
        }

        _changing[name] = (stamp, env.Clock());
        return false;
    }

    /// <summary>What a loaded module is left with in place of what the scan has found; null if the scan decides.</summary>
    private Plugin? FindRetained(Plugin known, Plugin? found, bool isRequested)
    {
        if (ReferenceEquals(known, found) || agentFor(known.Name).Loaded?.Plugin is not { } running || running.Folder != known.Folder)
        {
            return null;
        }

        if (running.IsPartOfCeph)
        {
            // An update of Ceph's packages takes effect at a restart. 'module dev' names the folder itself, to work on it.
            var isEdited = env.Options.PluginPaths.Contains(known.Folder);
            return !isRequested && !isEdited && (found is null || found.Folder == known.Folder) ? known : null;
        }

        // Without its manifest the folder may look like no plugin, or yield to one of the same name in a later path.
        var hasLostManifest = !running.IsCephPlugin && found?.Folder != known.Folder && Directory.Exists(known.Folder)
            && !File.Exists(Path.Combine(known.Folder, PluginManifest.FileName));
        return hasLostManifest && PluginCatalog.ReadAgain(known) is { Stamp: not FolderStamp.Empty } rest ? rest : null;
    }

    private void FollowLibraries(Plugin plugin)
    {
        var agent = agentFor(plugin.Name);
        if (agent.Plugin is not { Problem: null })
        {
            return;
        }

        var hasFailed = agent.Snapshot is { ReloadProblem.Length: > 0 }
            or { State: ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported };
        var decision = _libraries[plugin.Name].Observe(plugin.Libraries, isLoaded: !hasFailed, env.Clock());
        if (decision == LibraryWatch.Decision.GiveUp)
        {
            Log.LibrariesKeepChanging(env.Logger, plugin.Name);
        }
        else if (decision == LibraryWatch.Decision.Reload)
        {
            Log.LibrariesChanged(env.Logger, plugin.Name);
            if (agent is { State: ModuleState.Disabled, Description: { } description })
            {
                // Until it is inspected again, 'mgr module enable' would refuse it for a library that it now has.
                agent.Remember(description with { Stamp = null });
            }

            _loads[plugin.Name] = agent.ReloadAsync(CancellationToken.None);
        }
    }

    private void Withdraw(Plugin plugin)
    {
        _catalog = _catalog.Remove(plugin.Name);
        _absentSince.Remove(plugin.Name);
        _inputRevisions.Remove(plugin.Name);
        _libraries.Remove(plugin.Name);
        _loads.TryRemove(plugin.Name, out _);
        agentFor(plugin.Name).SetPlugin(null);
        if (!_packages.ContainsKey(plugin.Name) && env.Backend.EnabledModules.Contains(plugin.Name))
        {
            Log.PluginGone(env.Logger, plugin.Name, plugin.Folder);
        }
    }

    private void Accept(Plugin plugin, bool isNews)
    {
        _catalog = _catalog.SetItem(plugin.Name, plugin);
        _libraries[plugin.Name] = new LibraryWatch(plugin.Libraries);
        _removed.Remove(plugin.Name);
        var agent = agentFor(plugin.Name);
        agent.SetPlugin(plugin);
        if (agent.Plugin?.Problem is { } problem)
        {
            agent.Post(new ModuleInput.Refused(problem));
        }
        else if (isNews)
        {
            var newest = FolderStamp.NameNewest(plugin.Folder);
            Log.PluginChanged(env.Logger, plugin.Name, newest);

            // This also clears the refusal of a module that is not enabled yet.
            _loads[plugin.Name] = agent.ReloadAsync(CancellationToken.None);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 4030, Level = LogLevel.Information, Message = "Plugin {Plugin} has changed on disk; newest file: {File}")]
        internal static partial void PluginChanged(ILogger logger, string plugin, string file);

        [LoggerMessage(
            EventId = 4031,
            Level = LogLevel.Warning,
            Message = "Module {Plugin} was stopped because its folder {Folder} no longer exists. It restarts when the folder is restored")]
        internal static partial void PluginGone(ILogger logger, string plugin, string folder);

        [LoggerMessage(EventId = 4032, Level = LogLevel.Warning, Message = "The plugin paths cannot be read: {Reason}")]
        internal static partial void ScanFailed(ILogger logger, string reason);

        [LoggerMessage(EventId = 4130, Level = LogLevel.Information, Message = "The libraries of plugin {Plugin} have changed on disk")]
        internal static partial void LibrariesChanged(ILogger logger, string plugin);

        [LoggerMessage(
            EventId = 4131,
            Level = LogLevel.Warning,
            Message = "The libraries of plugin {Plugin} have changed again after each reload, so they no longer reload it. "
                + "If the module does not write them itself, use 'module reload'")]
        internal static partial void LibrariesKeepChanging(ILogger logger, string plugin);
    }
}
