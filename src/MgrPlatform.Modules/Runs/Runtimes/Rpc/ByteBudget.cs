namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Counts the bytes that the host holds for a runner. Thread-safe.</summary>
internal sealed class ByteBudget(long limit)
{
    private long _used;

    public long Used => Volatile.Read(ref _used);

    /// <summary>The first message is always accepted, so that one which exceeds the whole budget can still pass.</summary>
    public bool TryTake(int length)
    {
        var used = Interlocked.Add(ref _used, length);
        if (used <= limit || used == length)
        {
            return true;
        }

        Release(length);
        return false;
    }

    public void Release(int length) => Interlocked.Add(ref _used, -length);
}
