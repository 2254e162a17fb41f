using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Monmap;

/// <summary>The store format that the quorum writes. See docs/internals/decisions/0011.</summary>
internal static class QuorumFormat
{
    public const MonFeatures Supported = MonFeatures.AllOfPacific | MonFeatures.CephxAes256k | MonFeatures.MgrpFormat2;

    public static long Of(MonMap map) => map.PersistentFeatures.HasFlag(MonFeatures.MgrpFormat2) ? 2 : 1;

    /// <summary>Raises the format of an old store. A new leader calls this before it runs any command.</summary>
    public static void Raise(MonmapService monmap)
    {
        var map = monmap.Pending;
        if (Of(map) == 1)
        {
            monmap.Change(map with { PersistentFeatures = map.PersistentFeatures | MonFeatures.MgrpFormat2 });
            monmap.Context.Log(LogLevel.Information, "the monitors' stores now use format 2");
        }
    }
}
