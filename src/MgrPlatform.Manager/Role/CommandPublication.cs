using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// Publishes the command table to the monitors. Ceph's take a table only when a manager becomes available, so a change is a beacon that
/// reports unavailable and, once the map agrees, one that reports available again; sessions and commands in progress are unaffected.
/// Changes are batched, and publications are rate-limited. mgrp monitors take a table at any time. They get it in every beacon until its
/// version appears in the manager's metadata, which they commit together with the table.
/// </summary>
internal sealed class CommandPublication(RoleOptions options)
{
    private IReadOnlyList<MonCommand> _wanted = [];
    // ceph-mon keeps the command list of the beacon in which the manager becomes available.
    private IReadOnlyList<MonCommand> _offered = [];
    private IReadOnlyList<MonCommand> _published = [];
    private TimeSpan? _changedFirst;
    private TimeSpan _changedLast;
    private TimeSpan _publishedAt = TimeSpan.MinValue;
    private long _version;

    /// <summary>The monitors may not have the table that was sent last.</summary>
    public bool IsUnconfirmed { get; private set; }

    public CommandPhase Phase { get; private set; } = CommandPhase.Withheld;

    /// <summary>The monitors have the newest table.</summary>
    public bool IsSettled => Phase == CommandPhase.Published && !IsUnconfirmed && _changedFirst is null;

    /// <summary>Whether the next beacon reports the manager as available.</summary>
    public bool ReportsAvailable => Phase is CommandPhase.Offered or CommandPhase.Published;

    /// <summary>What the next beacon lists.</summary>
    public IReadOnlyList<MonCommand> Listed => Phase switch
    {
        CommandPhase.Offered => _offered,
        CommandPhase.Withdrawn => _wanted,
        _ => IsUnconfirmed ? _published : [],
    };

    public bool HasPublished(IReadOnlyList<MonCommand> commands) =>
        Phase == CommandPhase.Published && !IsUnconfirmed && Same(commands, _published);

    public Dictionary<string, string> AddVersion(IReadOnlyDictionary<string, string> metadata, ulong gid) =>
        new(metadata) { [CommandDescriptions.VersionKey] = VersionOf(gid) };

    public void Confirm(IReadOnlyDictionary<string, string> stored, ulong gid) =>
        IsUnconfirmed &= stored.GetValueOrDefault(CommandDescriptions.VersionKey) != VersionOf(gid);

    /// <summary>Called when a term begins or ends.</summary>
    public void Withhold()
    {
        Phase = CommandPhase.Withheld;
        _published = [];
        _publishedAt = TimeSpan.MinValue;
        _changedFirst = null;
        IsUnconfirmed = false;
    }

    public void Offer()
    {
        Phase = CommandPhase.Offered;
        _offered = _wanted;
        _version++;
    }

    public void Want(IReadOnlyList<MonCommand> commands, TimeSpan now)
    {
        _wanted = commands;
        _changedFirst ??= now;
        _changedLast = now;
    }

    /// <summary>Handles a map that names this manager. True when a beacon should follow at once.</summary>
    public bool SeeMap(bool available, bool takeTables, TimeSpan now)
    {
        // The new epoch may come from a delayed beacon with an older table.
        IsUnconfirmed |= takeTables;
        if (Phase == CommandPhase.Withdrawn && !available)
        {
            Offer();
            return true;
        }

        if (Phase == CommandPhase.Offered && available)
        {
            Phase = CommandPhase.Published;
            _publishedAt = now;
            _published = _offered;
            if (Same(_wanted, _published))
            {
                _changedFirst = null;
            }
        }

        return false;
    }

    /// <summary>True when a beacon should follow at once.</summary>
    /// <param name="takeTables">The monitors take a table at any time.</param>
    public bool Tick(bool takeTables, TimeSpan now)
    {
        if (IsUnconfirmed && !takeTables)
        {
            // The cluster has moved to ceph-mon, which ignores the table in these beacons.
            IsUnconfirmed = false;
            _published = [];
            _changedFirst ??= now;
        }

        if (Phase != CommandPhase.Published || _changedFirst is not { } first
            || (now - _changedLast < options.TableQuiet && now - first < options.TableTimeout))
        {
            return false;
        }

        if (Same(_wanted, _published))
        {
            _changedFirst = null;
            return false;
        }

        if (takeTables)
        {
            _published = _wanted;
            _changedFirst = null;
            _version++;
            IsUnconfirmed = true;
            return true;
        }

        if (now - _publishedAt < options.TableSpacing)
        {
            return false;
        }

        Phase = CommandPhase.Withdrawn;
        return true;
    }

    private string VersionOf(ulong gid) => string.Create(CultureInfo.InvariantCulture, $"{gid}.{_version}");

    private static bool Same(IReadOnlyList<MonCommand> one, IReadOnlyList<MonCommand> other) =>
        one.Count == other.Count && one.ToHashSet().SetEquals(other);
}
