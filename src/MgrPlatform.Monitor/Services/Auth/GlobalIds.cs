namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Assigns global IDs to authenticating clients. The quorum agrees on a limit; below it each member takes the numbers whose remainder is
/// its rank, beginning above the limit that held when it first was in a quorum of this monmap: no number is assigned twice, even after
/// crashes. Handshakes call this from their own threads.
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

    /// <summary>How many are left.</summary>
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

    /// <summary>Zero when none is left.</summary>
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
    /// A quorum has formed, and what was given out under other monmaps lies at or below <paramref name="limit"/>. Under the same monmap the
    /// numbers that are left here are nobody else's, so nobody has to wait for the quorum to raise the limit.
    /// </summary>
    /// <param name="monmap">Its epoch.</param>
    internal void Begin(ulong limit, int rank, int members, uint monmap)
    {
        lock (_gate)
        {
            if (monmap != _monmap)
            {
                (_last, _limit) = (limit, limit);
                (_rank, _members, _monmap) = ((uint)rank, (uint)members, monmap);
            }

            _isOpen = true;
        }
    }

    /// <summary>The quorum has raised the limit.</summary>
    internal void Raise(ulong limit)
    {
        lock (_gate)
        {
            _limit = Math.Max(_limit, limit);
        }
    }

    /// <summary>No quorum, no numbers.</summary>
    internal void End()
    {
        lock (_gate)
        {
            _isOpen = false;
        }
    }
}
