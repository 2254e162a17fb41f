using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>
/// The lifecycle of an MDS as the FS map sees it: it boots, becomes a standby, gets a rank, passes through Ceph's states until it is
/// active, and restarts when it is removed. Pure.
/// </summary>
/// <param name="gid">The global ID of this instance of the daemon.</param>
internal sealed class MdsMachine(ulong gid)
{
    /// <summary>Ceph's mds_beacon_interval.</summary>
    public static readonly TimeSpan BeaconInterval = TimeSpan.FromSeconds(4);
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private MdsMap? _map;
    private MdsState _wanted = MdsState.Boot;
    private MdsState _state = MdsState.None;
    private ulong _sequence;
    private ulong _goodbye;
    private TimeSpan _due;
    private bool _hasEnded;

    public bool IsActive => _state == MdsState.Active;

    public void Step(MdsInput input, TimeSpan now, ICollection<MdsEffect> effects)
    {
        if (_hasEnded)
        {
            return;
        }

        switch (input)
        {
            case MdsInput.MapSeen seen when _map is null || seen.Map.Epoch >= _map.Epoch:
                OnMap(seen.Map, now, effects);
                break;
            case MdsInput.SessionOpened when _map is not null:
                Send(now, effects);
                break;
            case MdsInput.TimePassed when _goodbye != 0 && now >= _due:
                End("stopped without confirmation from a monitor", restarts: false, effects);
                break;
            case MdsInput.TimePassed when _map is not null && now >= _due:
                Send(now, effects);
                break;
            case MdsInput.Acknowledged known when _goodbye != 0 && known.Sequence >= _goodbye:
                End("stopped", restarts: false, effects);
                break;
            case MdsInput.StopRequested when _map is null:
                End("stopped", restarts: false, effects);
                break;
            case MdsInput.StopRequested when _goodbye == 0:
                _wanted = MdsState.Absent;
                Send(now, effects);
                _goodbye = _sequence;
                _due = now + StopTimeout;
                break;
            default:
                break;
        }
    }

    /// <summary>Ceph's startup states. The slow steps of a real MDS (journal replay, client reconnect) take no time here.</summary>
    private static MdsState After(MdsState state) => state switch
    {
        MdsState.Creating or MdsState.Starting or MdsState.Rejoin or MdsState.ClientReplay => MdsState.Active,
        MdsState.Replay or MdsState.Resolve => MdsState.Reconnect,
        MdsState.Reconnect => MdsState.Rejoin,
        MdsState.Stopping => MdsState.Stopped,
        _ => state,
    };

    private void OnMap(MdsMap map, TimeSpan now, ICollection<MdsEffect> effects)
    {
        var isFirst = _map is null;
        _map = map;
        if (_goodbye != 0)
        {
            return;
        }

        if (!map.Daemons.TryGetValue(gid, out var us))
        {
            if (_state != MdsState.None)
            {
                End("removed from the FS map", restarts: true, effects);
            }
            else if (isFirst)
            {
                Send(now, effects);
            }

            return;
        }

        if (us.State != _state)
        {
            _state = us.State;
            effects.Add(new MdsEffect.Moved(_state));
        }

        // The monitors ignore a request that is based on an older map, so it is repeated with each map until it is granted.
        var wanted = After(_state);
        if (wanted != _wanted || wanted != _state)
        {
            _wanted = wanted;
            Send(now, effects);
        }
    }

    private void Send(TimeSpan now, ICollection<MdsEffect> effects)
    {
        _due = now + (_state == MdsState.None ? TimeSpan.FromSeconds(1) : BeaconInterval);
        effects.Add(new MdsEffect.Beacon(++_sequence, _map!.Epoch, _wanted, _map.Compat));
    }

    private void End(string reason, bool restarts, ICollection<MdsEffect> effects)
    {
        _hasEnded = true;
        effects.Add(new MdsEffect.Ended(reason, restarts));
    }
}
