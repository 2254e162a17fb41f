namespace MgrPlatform.Consensus.Sync;

/// <summary>The provider's state for one member that is syncing from it.</summary>
internal sealed class SyncSession(string address, bool isFull, ulong position)
{
    public string Address { get; } = address;

    public bool IsFull { get; } = isFull;

    /// <summary>The last Paxos version that has been sent to the requester.</summary>
    public ulong Position { get; set; } = position;

    /// <summary>The value of <see cref="Position"/> before the first chunk.</summary>
    public ulong Start { get; } = position;

    /// <summary>The index of the prefix that is being sent. It equals the number of prefixes once all keys have been sent.</summary>
    public int PrefixIndex { get; set; }

    public string LastKey { get; set; } = "";

    public TimeSpan Expires { get; set; }
}
