namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Assigns global IDs to authenticating clients. Handshakes call this from their own threads.
/// <para>
/// The quorum commits an upper limit. Below it, each monitor uses the IDs whose remainder modulo the number of monitors is its
/// rank. After a restart or a monmap change, it starts above the limit that is committed at that time. No ID is therefore assigned
/// twice, even after a crash.
/// </para>
/// </summary>
public sealed class GlobalIds
{
    private readonly Lock _gate = new();
    private ulong _last;
    private ulong _limit;
    private uint _members = 1;
    private uint _rank;
    private uint? _monmap;
    private bool _isOpen;

    /// <summary>The number of IDs that this monitor can still assign.</summary>
    public ulong Left
    {
        get
        {
            lock (_gate)
            {
                return _isOpen && _limit > _last ? (_limit - _last) / _members : 0;
            }
        }
    }

    /// <summary>Returns the next ID, or zero if none is available.</summary>
    public ulong Next()
    {
        lock (_gate)
        {
            var next = _last + 1;
            next += (_rank + _members - (next % _members)) % _members;
            if (!_isOpen || next > _limit)
            {
                return 0;
            }

            _last = next;
            return next;
        }
    }

    /// <summary>
    /// Called when a quorum has formed. All IDs assigned so far are at most <paramref name="limit"/>. If the monmap is unchanged,
    /// this monitor's unused IDs are still reserved for it, so clients need not wait for the limit to be raised.
    /// </summary>
    /// <param name="monmap">The monmap's epoch.</param>
    internal void Begin(ulong limit, int rank, int members, uint monmap)
    {
        lock (_gate)
        {
            if (monmap != _monmap)
            {
                _last = limit;
                _limit = limit;
                _rank = (uint)rank;
                _members = (uint)members;
                _monmap = monmap;
            }

            _isOpen = true;
        }
    }

    /// <summary>Called when the quorum has committed a higher limit.</summary>
    internal void Raise(ulong limit)
    {
        lock (_gate)
        {
            _limit = Math.Max(_limit, limit);
        }
    }

    /// <summary>Called when the quorum is lost. No IDs are assigned until <see cref="Begin"/>.</summary>
    internal void End()
    {
        lock (_gate)
        {
            _isOpen = false;
        }
    }
}
