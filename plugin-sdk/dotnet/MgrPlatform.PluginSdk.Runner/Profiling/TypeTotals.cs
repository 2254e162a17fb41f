namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>
/// The live objects of one type. This class must not be nested: a heap walk names nested types without their namespace, by which
/// <see cref="HeapGrowth"/> excludes its own objects.
/// </summary>
internal sealed class TypeTotals
{
    public long Bytes { get; set; }

    public long Objects { get; set; }
}
