using System.Collections.Immutable;
using System.Collections.ObjectModel;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// Standby or active, as the monitors decide: reads maps, and decides what to start, stop and report to the monitors. Pure: times come in
/// as inputs, beacons go out as effects.
/// </summary>
public sealed class RoleMachine(RoleOptions options, string name, Guid fsid)
{
    private readonly CommandPublication _commands = new(options);
    private readonly ModuleListing _modules = new();
    private ulong _gid;
    private ulong _termGid; // The global ID of the current or last term.
    private MgrMap? _map;
    private string? _mapProblem;
    private UTime _term; // When the monitors made this manager active. A different time means a new term.
    private EntityAddressVector _addresses = EntityAddressVector.Empty;
    private bool _isStarted;
    private bool _isSettled;
    private bool _takeTables;
    private TimeSpan _startedAt;
    private TimeSpan? _lastBeacon;
    private IReadOnlyDictionary<string, string> _services = ReadOnlyDictionary<string, string>.Empty;
    private IReadOnlyList<KeyValuePair<string, EntityAddressVector>> _clients = [];
    private bool _hasNews; // New clients or services, since the last beacon.
    private IReadOnlyDictionary<string, string>? _metadata;
    private ImmutableSortedSet<string> _running = ModuleChoice.None;

    public ManagerRole Role { get; private set; } = ManagerRole.Standby;

    /// <summary>The map shows this manager as available to clients.</summary>
    public bool IsAvailable => Role == ManagerRole.Active && _commands.Phase == CommandPhase.Published;

    public uint MapEpoch => _map?.Epoch ?? 0;

    /// <summary>While this is true, the driver polls for <see cref="RoleInput.MetadataStored"/>.</summary>
    public bool HasUnconfirmedTable => _commands.IsUnconfirmed;

    /// <summary>Whether the monitors have confirmed exactly these commands.</summary>
    public bool HasPublished(IReadOnlyList<MonCommand> commands) => _commands.HasPublished(commands);

    /// <summary>How long ticks have no effect, unless another input arrives. Zero or less if the next tick may have one.</summary>
    public TimeSpan IdleTime(TimeSpan now)
    {
        var isSettled = Role == ManagerRole.Standby || (Role == ManagerRole.Active && _commands.IsSettled && !_hasNews);
        return isSettled && _lastBeacon is { } last ? NextBeaconAfter(last) - now : TimeSpan.Zero;
    }

    /// <param name="now">From any beginning; never smaller than before.</param>
    public void Step(RoleInput input, TimeSpan now, ICollection<RoleEffect> effects)
    {
        Action? action = input switch
        {
            RoleInput.Identified identified => () => Identify(identified.Gid, now, effects),
            RoleInput.MapChanged changed when _map is null || changed.Map.Epoch >= _map.Epoch => () => OnMap(changed.Map, now, effects),
            RoleInput.MapProblemChanged changed => () => OnMapProblem(changed.Problem, now, effects),
            RoleInput.Dismissed when IsNamed && Role == ManagerRole.Active => () => OnDismissed(effects),
            RoleInput.Started started => () => OnStarted(started.Addresses, now, effects),
            RoleInput.Settled => () => OnSettled(now, effects),
            RoleInput.Stopped when Role == ManagerRole.Stopping => () => OnStopped(now, effects),
            RoleInput.CommandsChanged changed => () => _commands.Want(changed.Commands, now),
            RoleInput.ModulesChanged changed => () => _modules.Want(changed.Modules, changed.Unknown),
            RoleInput.ServicesChanged changed => () => OnServices(changed),
            RoleInput.ClientsChanged changed => () => OnClients(changed),
            RoleInput.Described described => () => _metadata = described.Metadata,
            RoleInput.MetadataStored stored when stored.MapEpoch == MapEpoch => () => _commands.Confirm(stored.Metadata, _gid),
            RoleInput.MonitorsKnown known => () => _takeTables = known.TakeTables,
            RoleInput.Tick => () => Tick(now, effects),

            // These arrived after the map or the role had already changed.
            RoleInput.MapChanged or RoleInput.Dismissed or RoleInput.Stopped or RoleInput.MetadataStored => null,
        };
        action?.Invoke();
    }

    private void OnMap(MgrMap map, TimeSpan now, ICollection<RoleEffect> effects)
    {
        _map = map;
        _modules.Inherit(map);
        Follow(now, effects);
    }

    private void OnMapProblem(string? problem, TimeSpan now, ICollection<RoleEffect> effects)
    {
        _mapProblem = problem;
        Follow(now, effects);
    }

    private void OnDismissed(ICollection<RoleEffect> effects)
    {
        _map = null; // The map that names this manager is out of date, and a newer one will arrive.
        Leave("the monitors report that this manager is not active", effects);
    }

    private void OnStarted(EntityAddressVector addresses, TimeSpan now, ICollection<RoleEffect> effects)
    {
        _isStarted = Role == ManagerRole.Starting;
        _addresses = _isStarted ? addresses : EntityAddressVector.Empty;
        Advance(now, effects);
    }

    private void OnSettled(TimeSpan now, ICollection<RoleEffect> effects)
    {
        _isSettled = Role is ManagerRole.Starting or ManagerRole.Active;
        Advance(now, effects);
    }

    private void OnStopped(TimeSpan now, ICollection<RoleEffect> effects)
    {
        if (IsReplaced)
        {
            _gid = 0;
            effects.Add(new RoleEffect.RenewGlobalId());
        }

        Role = ManagerRole.Standby;
        Follow(now, effects);
    }

    private void OnServices(RoleInput.ServicesChanged changed)
    {
        _hasNews |= changed.Services.Except(_services).Any();
        _services = changed.Services;
    }

    private void OnClients(RoleInput.ClientsChanged changed)
    {
        _hasNews |= changed.Clients.Except(_clients).Any();
        _clients = changed.Clients;
    }

    /// <summary>This manager's modules in the latest map.</summary>
    private IReadOnlyList<MgrModule> Known
    {
        get
        {
            if (IsNamed)
            {
                return _map!.AvailableModules;
            }

            if (_map is { } map && map.Standbys.TryGetValue(_gid, out var standby))
            {
                return standby.AvailableModules;
            }

            return [];
        }
    }

    /// <summary>Modules already write to the cluster while the manager is starting.</summary>
    private bool IsStartingOrActive => Role is ManagerRole.Starting or ManagerRole.Active;

    private bool IsNamed => _gid != 0 && _map is { } map && map.ActiveGid == _gid;

    /// <summary>
    /// The monitors activate the standby with the lowest global ID. A replaced manager therefore rejoins only with a new one, as ceph-mgr
    /// does by restarting. Otherwise two managers would alternate, and a third would never become active.
    /// </summary>
    private bool IsReplaced => Role == ManagerRole.Stopping && _gid == _termGid && !IsNamed;

    private void Identify(ulong gid, TimeSpan now, ICollection<RoleEffect> effects)
    {
        var isGivenUp = _gid == 0 && gid == _termGid; // From a session that was opened before the renewal.
        if (gid == _gid || isGivenUp)
        {
            return;
        }

        var before = _gid;
        _gid = gid;
        if (before != 0)
        {
            Leave($"its global id changed from {before} to {gid}", effects);
        }

        Follow(now, effects);
        Beacon(now, effects);
    }

    /// <summary>Does what the newest map asks for.</summary>
    private void Follow(TimeSpan now, ICollection<RoleEffect> effects)
    {
        if (!IsNamed || _mapProblem is not null)
        {
            Leave(_mapProblem ?? Replaced(), effects);
        }
        else if (Role == ManagerRole.Standby)
        {
            Role = ManagerRole.Starting;
            _term = _map!.ActiveChange;
            _termGid = _gid;
            _startedAt = now;
            (_isStarted, _isSettled) = (false, false);
            _addresses = EntityAddressVector.Empty;
            effects.Add(new RoleEffect.Start(_map));
        }
        else if (Role is ManagerRole.Starting or ManagerRole.Active && _map!.ActiveChange != _term)
        {
            // This manager was failed and reactivated before it noticed, so its old addresses are blocklisted.
            Leave("the monitors failed this manager and then made it active again", effects);
        }
        else if (Role == ManagerRole.Active)
        {
            var before = _commands.Phase;
            var isAtOnce = _commands.SeeMap(_map!.Available, _takeTables, now);
            if (before != CommandPhase.Published && _commands.Phase == CommandPhase.Published)
            {
                effects.Add(new RoleEffect.Available());
            }

            if (isAtOnce)
            {
                Beacon(now, effects);
            }
        }

        Choose(effects);
        if (_modules.SeeMap(Known))
        {
            Beacon(now, effects);
        }
    }

    private string Replaced() => _map switch
    {
        { ActiveGid: 0 } => "the monitors have no active manager",
        { } map => $"mgr.{map.ActiveName} is active now",
        null => "there is no current mgrmap",
    };

    private void Leave(string reason, ICollection<RoleEffect> effects)
    {
        if (Role is ManagerRole.Starting or ManagerRole.Active)
        {
            Role = ManagerRole.Stopping;
            _commands.Withhold();
            _addresses = EntityAddressVector.Empty;
            effects.Add(new RoleEffect.Stop(reason));
        }
    }

    private void Choose(ICollection<RoleEffect> effects)
    {
        // On a standby, too: some of them are kept warm.
        var wanted = _map is { } map ? ModuleChoice.Of(map) : ModuleChoice.None;
        if (!wanted.SetEquals(_running))
        {
            _running = wanted;
            effects.Add(new RoleEffect.RunModules(wanted));
        }
    }

    private void Advance(TimeSpan now, ICollection<RoleEffect> effects)
    {
        if (Role == ManagerRole.Starting && _isStarted && (_isSettled || now - _startedAt >= options.SettleTimeout))
        {
            Role = ManagerRole.Active;
            _commands.Offer();
            Beacon(now, effects);
        }
    }

    private void Tick(TimeSpan now, ICollection<RoleEffect> effects)
    {
        Advance(now, effects);
        // A client unknown to the monitors could still write after a failover. The changes of one tick share one beacon.
        var isAtOnce = (Role == ManagerRole.Active && _commands.Tick(_takeTables, now)) || (IsStartingOrActive && _hasNews);
        if (isAtOnce || _lastBeacon is not { } last || now >= NextBeaconAfter(last))
        {
            Beacon(now, effects);
        }
    }

    /// <summary>At a multiple of the interval, when the manager's other timers fire too.</summary>
    private TimeSpan NextBeaconAfter(TimeSpan last) =>
        last + options.BeaconInterval - TimeSpan.FromTicks(last.Ticks % options.BeaconInterval.Ticks);

    private void Beacon(TimeSpan now, ICollection<RoleEffect> effects)
    {
        // Without beacons the monitors drop a manager that cannot follow the maps, and never choose it.
        if (_gid == 0 || _metadata is null || _mapProblem is not null || IsReplaced)
        {
            return;
        }

        _lastBeacon = now;
        _hasNews &= !IsStartingOrActive; // A standby's beacon has none.

        // mgrp monitors accept new options at any time.
        var modules = _takeTables ? _modules.Wanted : _modules.Next(Known);
        effects.Add(new RoleEffect.Send(new MMgrBeacon
        {
            ServerAddresses = Role == ManagerRole.Active ? _addresses : EntityAddressVector.Empty,
            Gid = _gid,
            Available = _commands.ReportsAvailable,
            Name = name,
            Fsid = fsid,
            ModuleNames = [.. modules.Select(static module => module.Name)],
            Commands = _commands.Listed,
            Metadata = _takeTables ? _commands.AddVersion(_metadata, _gid) : _metadata,
            Services = Role == ManagerRole.Active ? _services : ReadOnlyDictionary<string, string>.Empty,
            Modules = modules,
            Features = Features.Default,
            ClientAddresses = IsStartingOrActive ? [.. _clients.Select(static client => client.Value)] : [],
            ClientNames = IsStartingOrActive ? [.. _clients.Select(static client => client.Key)] : [],
        }));
    }
}
