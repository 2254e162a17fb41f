using System.Text.Json;
using MgrPlatform.DevHost;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Cli.Dev;

/// <summary>The prompt's commands that stop hosts and move data. Each returns the line to print.</summary>
internal sealed class WhatIf(LocalCluster cluster)
{
    private const int MaxListed = 8;

    /// <summary>Stops or starts the OSDs below a CRUSH bucket, and the metadata servers on its hosts.</summary>
    /// <param name="type">Such as <c>host</c> or <c>rack</c>.</param>
    /// <exception cref="CommandLineException">There is no such bucket.</exception>
    public async Task<string> SwitchBucketAsync(string type, string name, bool start, CancellationToken cancellationToken)
    {
        using var tree = await cluster.Admin.ReadAsync("osd tree", cancellationToken);
        var nodes = tree.RootElement.GetProperty("nodes").EnumerateArray().DistinctBy(IdOf).ToDictionary(IdOf);
        var buckets = nodes.Values.Where(node => IdOf(node) < 0 && Text(node, "type") == type).ToList();
        var bucket = buckets.Find(node => Text(node, "name") == name);
        if (bucket.ValueKind == JsonValueKind.Undefined)
        {
            var known = buckets.Count == 0 ? "" : $", which has {Shorten([.. buckets.Select(static node => Text(node, "name"))])}";
            throw new CommandLineException($"there is no {type} {name} in the CRUSH map{known}; see 'osd tree'");
        }

        var names = Below(bucket).Select(static node => Text(node, "name")).Distinct().ToList();
        var storage = cluster.Storage;
        string[] daemons = [.. names.Concat(names.SelectMany(storage.MdsOn)).Intersect(storage.Names)];
        var switched = start ? await storage.StartAsync(daemons, cancellationToken) : await storage.StopAsync(daemons, cancellationToken);
        return switched.Count == 0
            ? $"{type} {name} has no daemons to {(start ? "start" : "stop")}"
            : $"{type} {name} is {(start ? "starting" : "stopped")}: {Shorten(switched)}";

        IEnumerable<JsonElement> Below(JsonElement node) => !node.TryGetProperty("children", out var children)
            ? [node]
            : children.EnumerateArray().Select(static id => id.GetInt32()).Where(nodes.ContainsKey).Order()
                .SelectMany(id => Below(nodes[id])).Prepend(node);
    }

    /// <param name="amount">A size, or a percentage of the pool's capacity: what it stores plus its MAX AVAIL.</param>
    /// <exception cref="CommandLineException">There is no such pool, or the amount is invalid.</exception>
    public async Task<string> FillAsync(string name, string amount, CancellationToken cancellationToken)
    {
        var fleet = Replica("fill").Fleet;
        using var df = await cluster.Admin.ReadAsync("df", cancellationToken);
        var pools = df.RootElement.GetProperty("pools").EnumerateArray().ToList();
        var pool = pools.Find(pool => Text(pool, "name") == name);
        if (pool.ValueKind == JsonValueKind.Undefined)
        {
            var known = Shorten([.. pools.Select(static pool => Text(pool, "name"))]);
            throw new CommandLineException($"'df' shows no pool {name}; it shows {known}");
        }

        var stats = pool.GetProperty("stats");
        var capacity = stats.GetProperty("stored").GetDouble() + stats.GetProperty("max_avail").GetDouble();
        var wanted = (long)BytesOf(amount, capacity);
        var (written, obstacle) = await fleet.FillAsync(IdOf(pool), wanted);
        return obstacle is null
            ? $"wrote {Sizes.Bytes(written > 0 ? wanted : 0)} to pool {name}; see 'df' and 'osd df'"
            : $"wrote {Sizes.Bytes(written)} of {Sizes.Bytes(wanted)} to pool {name}: {obstacle}";
    }

    /// <param name="speed">Null to show the speed.</param>
    public async Task<string> SetBackfillAsync(string? speed)
    {
        var fleet = Replica("backfill").Fleet;
        if (speed is not null)
        {
            await fleet.SetBackfillSpeedAsync(ByteAmount.ParseSpeed(speed));
        }

        return ByteAmount.DescribeSpeed(await fleet.GetBackfillSpeedAsync());
    }

    /// <param name="speed">Null to show the speed.</param>
    public async Task<string> SetDeletionAsync(string? speed)
    {
        var fleet = Replica("deletion").Fleet;
        if (speed is not null)
        {
            await fleet.SetDeletionSpeedAsync(speed == "auto" ? null : ByteAmount.ParseSpeed(speed, "deletion"));
        }

        return await fleet.GetDeletionSpeedAsync() is { } set
            ? ByteAmount.DescribeSpeed(set, "deletion")
            : "deletion runs at half the backfill speed";
    }

    private static double BytesOf(string amount, double capacity)
    {
        if (amount.EndsWith('%') && ByteAmount.ParseNumber(amount[..^1]) is > 0 and <= 100 and var percent)
        {
            return capacity * percent / 100;
        }

        return ByteAmount.ParseSize(amount) is >= 1 and var bytes
            ? bytes
            : throw new CommandLineException($"'{amount}' is not an amount of data; use a percentage up to 100% or a size such as 2T");
    }

    private static int IdOf(JsonElement node) => node.GetProperty("id").GetInt32();

    private static string Text(JsonElement node, string name) => node.GetProperty(name).GetString()!;

    private static string Shorten(IReadOnlyList<string> names) => names.Count <= MaxListed
        ? string.Join(", ", names)
        : $"{string.Join(", ", names.Take(MaxListed))} and {names.Count - MaxListed} more";

    private ReplicaStorage Replica(string command) => cluster.Storage as ReplicaStorage
        ?? throw new CommandLineException($"'{command}' {ReplicaFiles.NeedsReplica}");
}
