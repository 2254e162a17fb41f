using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// The <c>pg_temp</c> entries that the simulated OSDs have requested, and that the map does not have yet. Like Ceph's OSDs, they ask only
/// once per session. A monitor sends maps in reply to each request, so repeats would keep a busy monitor from ever catching up.
/// </summary>
internal sealed class PgTempRequests
{
    /// <summary>The simulator skips epochs, so it can miss that a monitor has granted a request and then removed the entry.</summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(30);

    private Dictionary<PgId, Sent> _previous = [];
    private Dictionary<PgId, Sent> _current = [];

    /// <summary>Begins a pass over all wanted entries. It forgets those that the previous pass did not want.</summary>
    public void BeginPass() => (_previous, _current) = (_current, []);

    /// <summary>Returns the part of the request that must be sent on this session, or null if there is none.</summary>
    public MOSDPGTemp? TakeUnsent(MOSDPGTemp request, object session, TimeSpan now)
    {
        Dictionary<PgId, int[]> unsent = [];
        foreach (var (pg, osds) in request.Pgs)
        {
            if (_previous.TryGetValue(pg, out var sent) && sent.Covers(osds, session, now))
            {
                _current[pg] = sent;
                continue;
            }

            _current[pg] = new Sent(osds, session, now);
            unsent[pg] = osds;
        }

        return unsent.Count == 0 ? null : request with { Pgs = unsent };
    }

    private readonly record struct Sent(int[] Osds, object Session, TimeSpan At)
    {
        public bool Covers(int[] osds, object session, TimeSpan now) =>
            ReferenceEquals(Session, session) && Osds.SequenceEqual(osds) && now - At < RepeatInterval;
    }
}
