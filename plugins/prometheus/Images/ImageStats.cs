using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Prometheus.Images;

/// <summary>
/// The I/O statistics of each RBD image in <c>rbd_stats_pools</c>. A background loop updates them, so that an unresponsive pool cannot
/// block the scrapes that would reveal the problem.
/// </summary>
internal sealed class ImageStats(ModuleHost host, ILogger log)
{
    private static readonly string[] Counters = ["write_ops", "read_ops", "write_bytes", "read_bytes", "write_latency", "read_latency"];

    // Images in the trash also have I/O but never appear in a listing, so refreshes for unknown images are rate-limited.
    private static readonly TimeSpan MinRefreshInterval = TimeSpan.FromSeconds(30);

    private readonly bool _listsAll = ClusterSnapshot.MajorOf(host.Identity) >= 20;
    private volatile Dictionary<(string Pool, string Namespace, string Id), Image> _images = [];
    private string _listedFor = "";
    private DateTimeOffset _listedAt;
    private long? _query;
    private string _problem = "";
    private string _unknown = "";

    /// <param name="wanted">Entries of <c>pool</c> or <c>pool/namespace</c>, separated by commas or spaces; <c>*</c> matches any.</param>
    public async Task UpdateAsync(string wanted, TimeSpan refresh, CancellationToken cancellationToken)
    {
        var age = host.Time.GetUtcNow() - _listedAt;
        if (_listedFor.Length == 0 && wanted.Length == 0 && !_listsAll)
        {
            return;
        }

        var selection = new PoolSelection(wanted);
        var rbdPools = (await ClusterSnapshot.ReadAsync(host, "osd_map", cancellationToken)).Items("pools")
            .Where(static pool => pool.At("application_metadata").At("rbd").ValueKind == JsonValueKind.Object)
            .Select(static pool => (Id: pool.Text("pool"), Name: pool.Text("pool_name"))).ToList();
        ReportUnknown(selection.UnknownPools(rbdPools.Select(static pool => pool.Name)));
        var pools = rbdPools.Where(pool => _listsAll || selection.Includes(pool.Name)).ToList();
        var rows = _query is { } query ? (await host.TakePerfQueryAsync(query, cancellationToken)).Items("rows") : [];
        var purpose = wanted + string.Concat(pools);
        if (purpose != _listedFor)
        {
            await AskAsync([.. pools.Where(pool => selection.Includes(pool.Name)).Select(static pool => pool.Id)], cancellationToken);
        }

        if (purpose != _listedFor || age > refresh || (age > MinRefreshInterval && rows.Any(row => !_images.ContainsKey(KeyOf(row)))))
        {
            await ListAsync(pools, selection, cancellationToken);
            (_listedFor, _listedAt) = (purpose, host.Time.GetUtcNow());
        }

        foreach (var row in rows)
        {
            _images.GetValueOrDefault(KeyOf(row))?.Add(row.Items("counters"));
        }
    }

    public async Task WriteAsync(MetricWriter writer, CancellationToken cancellationToken)
    {
        var images = _images;
        if (_listsAll)
        {
            writer.Family(
                "ceph_rbd_image_metadata", "untyped", "RBD image metadata", images.Where(static image => image.Key.Namespace.Length == 0),
                static image => (MetricWriter.Labels(("pool_id", image.Key.Pool), ("image_name", image.Value.Name)), 1));
        }

        var counted = images.Values.Where(static image => image.Labels is not null).ToList();
        foreach (var (place, counter) in counted.Count > 0 ? Counters.Index() : [])
        {
            string[] endings = counter.EndsWith("latency", StringComparison.Ordinal) ? ["_sum", "_count"] : [""];
            foreach (var (half, ending) in endings.Index())
            {
                writer.Family($"ceph_rbd_{counter}{ending}", "counter", $"RBD image {counter} (times in ns)", counted, image => (
                    image.Labels!, image.Sums[(2 * place) + half]));
                await writer.SendAsync(cancellationToken);
            }
        }
    }

    /// <summary>
    /// If an image has a separate data pool, its object names contain the ID of the image's own pool, which is used instead.
    /// </summary>
    private static (string, string, string) KeyOf(JsonElement row)
    {
        var key = row.At("key");
        return ($"{key[2][0]}" is { Length: > 0 } own ? own : $"{key[0][0]}", $"{key[1][0]}", $"{key[2][1]}");
    }

    private void ReportUnknown(IEnumerable<string> pools)
    {
        var unknown = string.Join(", ", pools);
        if (unknown != _unknown && unknown.Length > 0)
        {
            log.LogWarning("rbd_stats_pools names pools that do not exist or do not have the rbd application enabled: {Pools}", unknown);
        }

        _unknown = unknown;
    }

    private async Task AskAsync(string[] pools, CancellationToken cancellationToken)
    {
        static JsonObject Key(string type, string regex) => new() { ["type"] = type, ["regex"] = regex };
        if (_query is { } old)
        {
            await host.RemovePerfQueryAsync(old, cancellationToken);
        }

        _query = pools.Length == 0 ? null : await host.AddPerfQueryAsync(
            "osd",
            new JsonObject
            {
                ["key_descriptor"] = new JsonArray(
                    Key("pool_id", $"^({string.Join('|', pools)})$"),
                    Key("namespace", "^(.*)$"),
                    Key("object_name", @"^(?:rbd|journal)_data\.(?:(\d+)\.)?([^.]+)\.")),
                ["performance_counter_descriptors"] = new JsonArray([.. Counters.Select(static name => (JsonNode)name)]),
            },
            cancellationToken);
    }

    private async Task ListAsync(List<(string Id, string Name)> pools, PoolSelection selection, CancellationToken cancellationToken)
    {
        try
        {
            var login = await host.GetRadosLoginAsync(cancellationToken);
            await Task.Run(() => List(login, pools, selection.Includes), cancellationToken).WaitAsync(cancellationToken);
        }
        catch (ModuleCallException error) when (Math.Abs(error.Errno) == ErrorCode.NotSupported)
        {
            // Only an operator can create the missing key, and each attempt is a line in the monitors' audit log.
            ReportProblem(error.Message);
        }
    }

    private void ReportProblem(string problem)
    {
        if (problem != _problem)
        {
            log.LogWarning("Cannot list RBD images, so new images have no metrics: {Problem}", problem);
        }

        _problem = problem;
    }

    private void List(JsonElement login, List<(string Id, string Name)> pools, Func<string, string, bool> isChosen)
    {
        try
        {
            using var directory = new ImageDirectory();
            if (pools.Count > 0)
            {
                directory.Connect(login);
            }

            Dictionary<(string, string, string), Image> found = [];
            foreach (var pool in pools)
            {
                foreach (var (space, id, name) in directory.List(long.Parse(pool.Id, CultureInfo.InvariantCulture)))
                {
                    found[(pool.Id, space, id)] = new Image(
                        name,
                        isChosen(pool.Name, space) ? MetricWriter.Labels(("pool", pool.Name), ("namespace", space), ("image", name)) : null,
                        _images.GetValueOrDefault((pool.Id, space, id))?.Sums ?? new double[2 * Counters.Length]);
                }
            }

            (_images, _problem) = (found, "");
        }
        catch (Exception error) when (error is IOException or DllNotFoundException)
        {
            ReportProblem(error is IOException ? error.Message : "install librbd1 on this host");
        }
    }

    /// <param name="Labels">Null if the image is not selected for export.</param>
    private sealed record Image(string Name, byte[]? Labels, double[] Sums)
    {
        public void Add(IEnumerable<JsonElement> pairs)
        {
            foreach (var (place, value) in pairs.SelectMany(JsonMembers.Items).Index())
            {
                Sums[place] += value.GetDouble();
            }
        }
    }
}
