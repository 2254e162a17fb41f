using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>Where the data is and where it may go, for one OSD map epoch. Immutable.</summary>
public sealed class PlacementModel
{
    /// <summary>Marks a shard that has no OSD.</summary>
    public const int NoOsd = -1;

    private readonly IHostChannel _channel;

    internal PlacementModel(IHostChannel channel, JsonElement json)
    {
        var states = json.GetProperty("states").GetList(static state => state.GetString()!);
        var rules = json.GetProperty("rules").GetList(static rule => new PoolRule(rule));
        var pools = json.GetProperty("pools").GetList(pool => new PlacementPool(pool, rules, states));
        var buckets = json.GetProperty("buckets").GetList(static bucket => new PlacementBucket(bucket));
        _channel = channel;
        Epoch = json.GetProperty("epoch").GetInt64();
        IsComplete = json.GetProperty("is_complete").GetBoolean();
        StatisticsError = json.TryGetProperty("statistics_error", out var error) ? error.GetString() : null;
        NearfullRatio = json.GetProperty("nearfull_ratio").GetDouble();
        BackfillfullRatio = json.GetProperty("backfillfull_ratio").GetDouble();
        FullRatio = json.GetProperty("full_ratio").GetDouble();
        Osds = json.GetProperty("osds").GetList(static osd => new PlacementOsd(osd)).ToDictionary(static osd => osd.Id);
        Buckets = buckets.ToDictionary(static bucket => bucket.Name);
        Pools = pools.ToDictionary(static pool => pool.Name);
        Pgs = [.. pools.SelectMany(static pool => pool.Pgs)];
    }

    /// <summary>The OSD map's epoch.</summary>
    public long Epoch { get; }

    /// <summary>Whether every PG, and every OSD that is up and in, has a known size.</summary>
    public bool IsComplete { get; }

    /// <summary>Why the statistics could not be fetched, such as a manager that does not respond; otherwise null.</summary>
    public string? StatisticsError { get; }

    /// <summary>The usage, from 0 to 1, at which an OSD causes a health warning.</summary>
    public double NearfullRatio { get; }

    /// <summary>The usage at which an OSD refuses backfill. As in Ceph, it is at least the nearfull ratio.</summary>
    public double BackfillfullRatio { get; }

    /// <summary>The usage at which an OSD blocks writes. As in Ceph, it is at least the backfillfull ratio.</summary>
    public double FullRatio { get; }

    /// <summary>By ID.</summary>
    public IReadOnlyDictionary<int, PlacementOsd> Osds { get; }

    /// <summary>By name, without the shadow buckets of device classes.</summary>
    public IReadOnlyDictionary<string, PlacementBucket> Buckets { get; }

    /// <summary>By name.</summary>
    public IReadOnlyDictionary<string, PlacementPool> Pools { get; }

    /// <summary>The PGs of all pools.</summary>
    public IReadOnlyList<PlacementPg> Pgs { get; }

    /// <summary>Has the host simulate a change to this epoch, with the newest statistics. The cluster is not changed.</summary>
    /// <param name="change">What to simulate.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The moves, the resulting usage and the upmap commands.</returns>
    /// <exception cref="ModuleCallException">An OSD, PG, pool or rule does not exist (-22), or the epoch is too old (-116).</exception>
    public async ValueTask<WhatIfResult> WhatIfAsync(PlacementChange change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        var parameters = new JsonObject { ["epoch"] = Epoch, ["change"] = change.ToJson() };
        return new WhatIfResult(await CallAsync(_channel, "get_what_if", parameters, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Has the host judge Ceph commands on a copy of the newest OSD map. The cluster is not changed.</summary>
    /// <param name="change">The members <c>script</c>, <c>input</c>, <c>upmap_items</c> and <c>new_osds</c> of the protocol.</param>
    /// <param name="rebuilds">Whether to simulate the recovery after each failure too, which takes longer.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The verdict, its reasons, and the cluster before and after.</returns>
    /// <exception cref="ModuleCallException">Ceph would refuse a command; the error is the monitors'.</exception>
    public ValueTask<JsonElement> AssessAsync(JsonObject change, bool rebuilds, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        var parameters = new JsonObject { ["change"] = change.DeepClone(), ["rebuilds"] = rebuilds };
        return CallAsync(_channel, "get_assessment", parameters, cancellationToken);
    }

    /// <summary>Has the host assess each fix alone, and on top of the accepted ones before it.</summary>
    /// <param name="fixes">In the order in which the operator sees them.</param>
    /// <param name="thorough">Whether to simulate more fixes of each kind on a large cluster.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>One review for each fix.</returns>
    public async ValueTask<IReadOnlyList<FixReview>> ReviewFixesAsync(
        IEnumerable<ProposedFix> fixes, bool thorough, CancellationToken cancellationToken)
    {
        var list = new JsonArray([.. fixes.Select(static fix => fix.ToJson())]);
        var parameters = new JsonObject { ["fixes"] = list, ["thorough"] = thorough };
        var result = await CallAsync(_channel, "get_fix_reviews", parameters, cancellationToken).ConfigureAwait(false);
        return result.GetProperty("reviews").GetList(static review => new FixReview(review));
    }

    internal static async ValueTask<PlacementModel> LoadAsync(IHostChannel channel, CancellationToken cancellationToken) =>
        new(channel, await CallAsync(channel, "get_placement_model", [], cancellationToken).ConfigureAwait(false));

    internal static async ValueTask<PreviewResult> PreviewAsync(
        IHostChannel channel, PreviewRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return new PreviewResult(await CallAsync(channel, "get_assessment", request.ToJson(), cancellationToken).ConfigureAwait(false));
    }

    private static async ValueTask<JsonElement> CallAsync(
        IHostChannel channel, string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var reply = await channel.CallAsync(method, parameters, cancellationToken).ConfigureAwait(false);
        return Replies.Member(reply, "value").GetValueOrDefault();
    }
}
