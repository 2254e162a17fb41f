namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The system's clock, until a test cluster sets the time. Timers are not affected.</summary>
internal sealed class HostClock : TimeProvider
{
    private long _unixMilliseconds;

    public void Set(long unixMilliseconds) => Volatile.Write(ref _unixMilliseconds, unixMilliseconds);

    public override DateTimeOffset GetUtcNow() =>
        Volatile.Read(ref _unixMilliseconds) is > 0 and var time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : base.GetUtcNow();
}
