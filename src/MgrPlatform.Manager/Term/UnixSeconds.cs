using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>Times as seconds since the Unix epoch, which is how the daemon index and the service registry store them.</summary>
internal static class UnixSeconds
{
    public static double Of(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).TotalSeconds;

    public static UTime ToUTime(double seconds) => UTime.From(DateTimeOffset.UnixEpoch.AddSeconds(seconds));
}
