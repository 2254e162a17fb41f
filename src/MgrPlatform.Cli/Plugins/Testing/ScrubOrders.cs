namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Counts the scrub orders on their way from the manager to the OSDs, which do not acknowledge them. Thread-safe.</summary>
internal sealed class ScrubOrders
{
    private long _sent;
    private long _handled;

    public long Sent => Volatile.Read(ref _sent);

    public bool AreHandled => Volatile.Read(ref _handled) >= Sent;

    public void OnSent() => Interlocked.Increment(ref _sent);

    public void OnHandled() => Interlocked.Increment(ref _handled);

    /// <summary>Stops waiting for the orders that were lost with their connection.</summary>
    public void Forget() => Volatile.Write(ref _handled, Sent);
}
