namespace MgrPlatform.Messenger.Protocol;

/// <summary>Numbers the connection attempts of one process, so that a peer can distinguish a stale attempt from the latest.</summary>
/// <param name="start">
/// The initial value, normally the current time. It must exceed every number of the previous process at this address, or peers
/// would reject new connections as stale.
/// </param>
public sealed class GlobalSequence(ulong start = 0)
{
    private ulong _last = start;

    public ulong Next() => Interlocked.Increment(ref _last);

    /// <summary>Returns the next number, after advancing past one that the peer has already seen.</summary>
    public ulong NextAbove(ulong seen)
    {
        ulong last;
        do
        {
            last = Volatile.Read(ref _last);
        }
        while (last < seen && Interlocked.CompareExchange(ref _last, seen, last) != last);
        return Next();
    }
}
