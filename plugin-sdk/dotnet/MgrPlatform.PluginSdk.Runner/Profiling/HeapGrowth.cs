namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Compares the live objects of each type in two walks of the heap. Allocation events would mostly show garbage.</summary>
internal static class HeapGrowth
{
    private const string Provider = "Microsoft-Windows-DotNETRuntime";
    private const ulong CollectorKeyword = 1;
    private const ulong HeapSnapshotKeywords = 0x1980001;
    private const int BulkTypeEvent = 15;
    private const int BulkNodeEvent = 18;

    // A walk pauses the module and cannot be interrupted.
    private const long MaxHeapMib = 512;

    // The runtime drops events when its buffer is full, and cannot use every byte of it. A trace below this share is complete.
    private const double UsableBuffer = 0.75;

    public static SampleSet Measure(ProfileRequest request, Task cancelled)
    {
        var samples = new SampleSet(request);

        // The first session makes .NET build its tables of events, which would appear as growth.
        RuntimeTracing.Record(Provider, CollectorKeyword, bufferMib: 1, static () => { }).Dispose();
        var before = Walk(request, names: null); // Names that were kept from this walk would appear as growth.
        if (cancelled.Wait(request.Duration))
        {
            return samples;
        }

        Dictionary<ulong, string> names = [];
        foreach (var (type, now) in Walk(request, names))
        {
            var earlier = before.GetValueOrDefault(type) ?? new TypeTotals();
            var name = names.GetValueOrDefault(type, "(unknown type)");
            if (now.Bytes > earlier.Bytes && !name.Contains(typeof(HeapGrowth).Namespace!, StringComparison.Ordinal))
            {
                samples.Add([new SampleSet.Frame(name)], now.Bytes - earlier.Bytes, objects: now.Objects - earlier.Objects);
            }
        }

        return samples;
    }

    private static Dictionary<ulong, TypeTotals> Walk(ProfileRequest request, Dictionary<ulong, string>? names)
    {
        if (GC.GetTotalMemory(forceFullCollection: false) >> 20 is > MaxHeapMib and var heap)
        {
            throw new NotSupportedException($"its heap has {heap} MiB, and inspecting more than {MaxHeapMib} MiB could pause it too long");
        }

        // Starting the session runs the walk. The events are then in memory twice: in the buffer and in the file.
        var bufferBytes = request.MaxBytes / 2;
        var trace = RuntimeTracing.Record(Provider, HeapSnapshotKeywords, (int)(bufferBytes >> 20), static () => { });
        using var reader = new TraceReader(trace, Provider);
        if (trace.Length > bufferBytes * UsableBuffer)
        {
            throw new NotSupportedException($"it has too many objects to count in the {request.MaxBytes >> 20} MiB that a profile may use");
        }

        Dictionary<ulong, TypeTotals> types = [];
        foreach (var traced in reader.ReadEvents())
        {
            if (traced.Id == BulkNodeEvent)
            {
                ReadObjects(reader, types);
            }
            else if (traced.Id == BulkTypeEvent && names is not null)
            {
                ReadNames(reader, names);
            }
        }

        return types.Count > 0 ? types : throw new NotSupportedException(".NET did not report the objects on its heap");
    }

    private static void ReadObjects(TraceReader reader, Dictionary<ulong, TypeTotals> types)
    {
        if (reader.ReadInt32() == 0)
        {
            types.Clear(); // This is the first event of a walk. The runtime walks again if an event listener starts meanwhile.
        }

        var count = reader.ReadInt32();
        reader.Skip(sizeof(ushort)); // The runtime's ID.
        for (var index = 0; index < count; index++)
        {
            _ = reader.ReadInt64(); // The address.
            var bytes = reader.ReadInt64();
            var type = reader.ReadUInt64();
            _ = reader.ReadInt64(); // The number of references.
            var totals = types.GetValueOrDefault(type) ?? (types[type] = new TypeTotals());
            totals.Bytes += bytes;
            totals.Objects++;
        }
    }

    private static void ReadNames(TraceReader reader, Dictionary<ulong, string> names)
    {
        var count = reader.ReadInt32();
        reader.Skip(sizeof(ushort)); // The runtime's ID.
        for (var index = 0; index < count; index++)
        {
            var type = reader.ReadUInt64();
            reader.Skip(sizeof(long) + sizeof(int) + sizeof(int) + sizeof(byte)); // Module, token, flags and element type.
            names[type] = reader.ReadName();
            reader.Skip(reader.ReadInt32() * sizeof(long)); // The type arguments, which the name includes.
        }
    }
}
