using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>The stored list of the OSDs that plans must not fill.</summary>
/// <param name="Osds">The end of each OSD's UUID, because a replacement gets the same ID. Whole UUIDs would fill the value.</param>
internal sealed record DrainedOsds(int Format, Dictionary<int, string> Osds)
{
    private const string Key = "drained";
    private const int CurrentFormat = 1;

    public static async Task<HashSet<int>> ReadAsync(ModuleHost host, CancellationToken cancellationToken) =>
        host.Store.GetJson<DrainedOsds>(Key) is { } stored ? stored.FindIn(await host.GetAsync<OsdMapDocument>(cancellationToken)) : [];

    public static async Task WriteAsync(ModuleHost host, IEnumerable<int> osds, CancellationToken cancellationToken)
    {
        var map = await host.GetAsync<OsdMapDocument>(cancellationToken);
        var tags = map.Osds.IntersectBy(osds, static osd => osd.Id).ToDictionary(static osd => osd.Id, TagOf);
        await host.Store.SetJsonAsync(Key, new DrainedOsds(CurrentFormat, tags), cancellationToken);
    }

    public HashSet<int> FindIn(OsdMapDocument map) => Format == CurrentFormat
        ? [.. map.Osds.Where(osd => Osds.GetValueOrDefault(osd.Id) == TagOf(osd)).Select(static osd => osd.Id)]
        : throw new CommandException(ErrorCode.NotSupported, $"the list of drained OSDs has format {Format}; upgrade this manager");

    private static string TagOf(Osd osd) => osd.Uuid[^8..];
}
