using System.Collections.Immutable;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// Orders the module list of a beacon. ceph-mon stores a new list only if a name or a "can run" flag differs at some position, so options
/// that change later would never reach it. One beacon therefore sends the list in a different order. No module is omitted, because
/// the monitors refuse the options of a module that is not in the map.
/// </summary>
internal sealed class ModuleListing
{
    // Limits the retries, because some monitors never store the options.
    private const int Attempts = 3;

    private IReadOnlyList<MgrModule> _sent = [];
    private IReadOnlyList<MgrModule>? _upToDate; // The last list that was found to have the wanted options.
    private IReadOnlyList<string> _unknown = [];
    private IReadOnlyList<MgrModule>? _inherited;
    private bool _isReordered;
    private int _attempts;

    public IReadOnlyList<MgrModule> Wanted { get; private set; } = [];

    /// <summary>Keeps the options in the first map, so that a manager with an empty state directory does not erase them.</summary>
    public void Inherit(MgrMap map)
    {
        if (_inherited is null && map.Epoch > 0)
        {
            _inherited = map.AvailableModules;
            Want(Wanted, _unknown);
        }
    }

    /// <param name="unknown">The modules that are listed with their inherited options, because they have not been loaded yet.</param>
    public void Want(IReadOnlyList<MgrModule> modules, IReadOnlyList<string> unknown)
    {
        _unknown = unknown;
        Wanted = new MgrModuleCollection([.. modules.Select(WithInheritedOptions)]);
        _upToDate = null;
        _attempts = 0;
    }

    /// <summary>Whether the next beacon reports the manager as available.</summary>
    /// <param name="known">This manager's modules in the latest map. The last beacon may be delayed or lost.</param>
    public IReadOnlyList<MgrModule> Next(IReadOnlyList<MgrModule> known)
    {
        // After a reordered list the usual one is a change, too.
        _isReordered = !_isReordered && _attempts < Attempts && (IsStale(_sent) || IsStale(known));
        _sent = Wanted;
        if (!_isReordered)
        {
            return Wanted;
        }

        return Wanted is [var only] ? [only, only] : [.. Wanted.Reverse()];
    }

    /// <summary>True when the map has the options, so that the usual order may follow.</summary>
    public bool SeeMap(IReadOnlyList<MgrModule> known)
    {
        if (_isReordered && IsStale(known))
        {
            _attempts++; // Counted here, because a beacon that is lost in an outage is no attempt.
            return false;
        }

        return _isReordered;
    }

    private MgrModule WithInheritedOptions(MgrModule module) =>
        _unknown.Contains(module.Name) && _inherited?.FirstOrDefault(old => old.Name == module.Name) is { } listed
            ? module with { Options = listed.Options.ToImmutableSortedDictionary(StringComparer.Ordinal).SetItems(module.Options) }
            : module;

    private bool IsStale(IReadOnlyList<MgrModule> listed)
    {
        if (ReferenceEquals(listed, Wanted) || ReferenceEquals(listed, _upToDate))
        {
            return false;
        }

        var byName = listed.DistinctBy(static module => module.Name).ToDictionary(static module => module.Name, StringComparer.Ordinal);
        var isStale = Wanted.Any(module => module.Options.Count > 0 && byName.TryGetValue(module.Name, out var old)
            && old.CanRun == module.CanRun && !old.HasSameOptions(module));
        _upToDate = isStale ? null : listed;
        return isStale;
    }
}
