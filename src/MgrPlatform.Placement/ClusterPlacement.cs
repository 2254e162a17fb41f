using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Reviews;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Maps PGs for modules. All modules share one mapping per epoch, and each is derived from the one used before it.</summary>
/// <param name="statistics">Called only when a module needs sizes. Without it, they are unknown.</param>
/// <param name="isStale">While it returns true, no model is complete.</param>
public sealed class ClusterPlacement(OsdMapHistory maps, Func<IPgStatistics>? statistics = null, Func<bool>? isStale = null) : IPlacement
{
    // Enough for a module that compares two epochs while another one works on a third.
    private const int KeptMappers = 4;

    // A page stays below a message's 16 MiB even if every PG needs its own entry, with an up and an acting set of ten-digit numbers.
    private const int PageBytes = 12 << 20;
    private const int BytesPerPg = 100;
    private const int BytesPerShard = 33;

    private readonly Lock _lock = new();
    private readonly List<PgMapper> _recentFirst = [];

    /// <summary>Reads the OSDs' options; null while they are unknown.</summary>
    public Func<OsdSettings?> Settings { get; init; } = static () => OsdSettings.Defaults;

    /// <summary>Brings <see cref="Settings"/> up to date.</summary>
    public Func<CancellationToken, Task> RefreshSettings { get; init; } = static _ => Task.CompletedTask;

    /// <summary>The <c>hostname</c> in an OSD's metadata.</summary>
    public Func<int, string?> HostnameOf { get; init; } = static _ => null;

    public Func<ClusterDaemons> Daemons { get; init; } = static () => new();

    public Task PrepareModelAsync(CancellationToken cancellationToken) => RefreshSettings(cancellationToken);

    public IReadOnlyList<PlacedPg>? FindPgs(long pool, uint? seed, OsdMapDraft draft)
    {
        if (MapperOf(draft.Epoch) is not { } mapper || !mapper.OsdMap.Client.Pools.TryGetValue(pool, out var settings))
        {
            return null;
        }

        return seed is { } one
            ? [Convert(WithDraft(mapper, draft, [], new PgId(pool, one)).Map(new PgId(pool, one)))]
            : Read(WithDraft(mapper, draft, [pool]), pool, 0, settings.PgCount);
    }

    public PlacementPage? FindPage(long pool, uint first, OsdMapDraft draft)
    {
        if (MapperOf(draft.Epoch) is not { } mapper || !mapper.OsdMap.Client.Pools.TryGetValue(pool, out var settings))
        {
            return null;
        }

        var limit = PageBytes / (BytesPerPg + (BytesPerShard * settings.Size));
        var count = (uint)Math.Clamp((long)settings.PgCount - first, 0, limit);
        return new PlacementPage(settings.PgCount, Read(WithDraft(mapper, draft, [pool]), pool, first, count));
    }

    public UpmapPlan Balance(
        IReadOnlyCollection<string> pools, int maxDeviation, int maxMoves, OsdMapDraft draft, CancellationToken cancellationToken)
    {
        if (MapperOf(0) is not { OsdMap.Client.Crush: not null } mapper)
        {
            return new UpmapPlan(0, new Dictionary<string, IReadOnlyList<(int From, int To)>>());
        }

        long[] ids = [.. mapper.OsdMap.Client.PoolNames.Where(pool => pools.Contains(pool.Value)).Select(static pool => pool.Key)];
        return new UpmapPlanner(WithDraft(mapper, draft, ids), ids).Plan(maxDeviation, maxMoves, cancellationToken);
    }

    public IPlacementView Open(long epoch)
    {
        var reported = statistics?.Invoke();
        var mapper = MapperOf(epoch) ?? throw NoMap();
        return new View(mapper, maps, reported, Settings(), isStale?.Invoke() ?? false);
    }

    public void WriteAssessment(Utf8JsonWriter json, AssessmentRequest request, CancellationToken cancellationToken) =>
        json.WriteValue(AssessmentResult.Of(Assessment.Of(LoadBaseline(), request, cancellationToken), request.ListsOsds));

    public void WriteFixReviews(Utf8JsonWriter json, IReadOnlyList<FixRequest> fixes, bool isThorough, CancellationToken cancellationToken)
    {
        var pgCount = (maps.Complete ?? throw NoMap()).Client.Pools.Values.Sum(static pool => pool.PgCount);
        var reviewer = new FixReviewer(LoadBaseline, new ReviewBudget(pgCount, isThorough), cancellationToken);
        json.WriteStartObject();
        json.WriteObjects("reviews", fixes, fix => reviewer.Next(fix).WriteMembers(json));
        json.WriteEndObject();
    }

    /// <summary>Null before the first map.</summary>
    /// <param name="epoch">0 for the newest.</param>
    internal PgMapper? MapperOf(long epoch)
    {
        if (maps.Newest is not { } newest)
        {
            return null;
        }

        lock (_lock)
        {
            var wanted = epoch == 0 ? newest.Epoch : epoch;
            var mapper = _recentFirst.Find(known => known.OsdMap.Epoch == wanted)
                ?? new PgMapper(maps.Find(wanted) ?? throw NotKept(wanted), _recentFirst.FirstOrDefault());
            _recentFirst.Remove(mapper);
            _recentFirst.Insert(0, mapper);
            if (_recentFirst.Count > KeptMappers)
            {
                _recentFirst.RemoveAt(KeptMappers);
            }

            return mapper;
        }
    }

    /// <param name="pools">The pools whose PGs will all be read.</param>
    /// <param name="single">Another PG that will be read.</param>
    private static PgMapper WithDraft(PgMapper mapper, OsdMapDraft draft, long[] pools, PgId? single = null)
    {
        // The draft's mapping is derived from the epoch's, which is kept. A weight set changes every draw, so nothing could be reused.
        if (draft.CompatWeights.Count == 0)
        {
            Array.ForEach(pools, mapper.Compute);
        }

        var drafted = DraftedMap.Of(mapper.OsdMap, draft);
        if (ReferenceEquals(drafted, mapper.OsdMap))
        {
            return mapper;
        }

        var next = new PgMapper(drafted, mapper);
        Array.ForEach(pools, next.Compute);
        return DraftedMap.DropWrongUpmaps(next, pg => pg == single || pools.Contains(pg.Pool));
    }

    private static PlacedPg[] Read(PgMapper mapper, long pool, uint first, uint count)
    {
        mapper.Compute(pool);
        var pgs = mapper.OpenPool(pool);
        var groups = new PlacedPg[count];
        for (var i = 0u; i < count; i++)
        {
            pgs.MoveTo(first + i);
            groups[i] = Convert(pgs.ToPlacement());
        }

        return groups;
    }

    private static PlacedPg Convert(PgPlacement found) => new(found.Up, found.UpPrimary, found.Acting, found.ActingPrimary);

    private static ModuleCallException NoMap() => new(-Errno.TryAgain, "the manager has not received an OSD map yet");

    private Baseline LoadBaseline()
    {
        var map = maps.Complete ?? throw NoMap();
        var usage = new ClusterUsage(MapperOf(map.Epoch)!, statistics?.Invoke());
        var settings = Settings(); // Null if the monitors have not responded, so the PG limits are unknown and the maps may be old.
        return new Baseline(map, usage, settings ?? OsdSettings.Defaults, HostnameOf, settings is null || isStale?.Invoke() == true)
        {
            Daemons = Daemons(),
        };
    }

    private ModuleCallException NotKept(long epoch) => new(
        -Errno.Stale,
        $"the manager does not have OSD map epoch {epoch}; it keeps epochs {maps.Oldest?.Epoch} to {maps.Newest?.Epoch}. "
        + "Get the current OSD map and try again");

    private sealed class View(PgMapper mapper, OsdMapHistory maps, IPgStatistics? reported, OsdSettings? settings, bool isStale)
        : IPlacementView
    {
        private ClusterUsage Usage => field ??= new ClusterUsage(mapper, reported);

        public void WriteModel(Utf8JsonWriter json) => WriteModel(json, null);

        public void WriteModel(Utf8JsonWriter json, string? statisticsError) =>
            new ModelWriter(json, mapper, Usage, settings, isStale).Write(statisticsError);

        public void WriteWhatIf(Utf8JsonWriter json, MapChange change) =>
            new WhatIfWriter(json, mapper, Usage).Write(new WhatIf(mapper, change, maps.Complete ?? throw NoMap()));
    }
}
