using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>Reads a query in the form that ceph-mgr takes. Strictly: daemons trust their manager, and assert on some mistakes.</summary>
internal static partial class PerfQueryReader
{
    private const int MaxEntries = 32;
    private const int FirstReleaseWithSubvolumes = 21;
    private const int MaxPatternLength = 16 * 1024;

    // Each in the order of its numbers.
    private static readonly string[] OsdKeys =
        ["client_id", "client_address", "pool_id", "namespace", "osd_id", "pg_id", "object_name", "snap_id"];

    private static readonly string[] OsdCounters =
        ["ops", "write_ops", "read_ops", "bytes", "write_bytes", "read_bytes", "latency", "write_latency", "read_latency"];

    private static readonly string[] MdsKeys = ["mds_rank", "client_id"];

    private static readonly string[] MdsCounters =
    [
        "cap_hit", "read_latency", "write_latency", "metadata_latency", "dentry_lease", "opened_files", "pinned_icaps", "opened_inodes",
        "read_io_sizes", "write_io_sizes", "avg_read_latency", "stdev_read_latency", "avg_write_latency", "stdev_write_latency",
        "avg_metadata_latency", "stdev_metadata_latency",
    ];

    private static readonly string[] SubvolumeCounters =
    [
        "subv_read_iops", "subv_write_iops", "subv_read_throughput", "subv_write_throughput", "subv_avg_read_latency",
        "subv_avg_write_latency", "subv_quota_bytes", "subv_used_bytes",
    ];

    /// <exception cref="ModuleCallException">The query is invalid. The message gives the reason.</exception>
    public static PerfQuery Read(string service, JsonElement query, int release = 0)
    {
        (string[] keyNames, string[] counterNames) = service switch
        {
            "osd" => (OsdKeys, OsdCounters),
            "mds" when release >= FirstReleaseWithSubvolumes =>
                ([.. MdsKeys, "subvolume_path"], [.. MdsCounters, .. SubvolumeCounters]),
            "mds" => (MdsKeys, MdsCounters),
            _ => throw Wrong("the service of a query must be 'osd' or 'mds'"),
        };
        RequireMembers(query, "key_descriptor", "performance_counter_descriptors", "limit");
        ImmutableArray<(byte, string)> keys = [.. Entries(query, "key_descriptor", 1).Select(key => Key(key, keyNames))];

        // Without counters a metadata server still lists its clients.
        ImmutableArray<byte> counters =
        [
            .. Entries(query, "performance_counter_descriptors", service == "osd" ? 1 : 0)
                .Select(name => NumberOf(name.ToString(), counterNames)),
        ];
        if (!query.TryGetProperty("limit", out var limit) || limit.ValueKind == JsonValueKind.Null)
        {
            return new PerfQuery(service, keys, counters, null);
        }

        RequireMembers(limit, "order_by", "max_count");
        var orderBy = NumberOf(CallParameters.Text(limit, "order_by"), counterNames);
        return counters.Contains(orderBy) && CallParameters.Number(limit, "max_count") is > 0 and <= int.MaxValue and var max
            ? new PerfQuery(service, keys, counters, (orderBy, (ulong)max))
            : throw Wrong("a limit needs one of the query's counters as 'order_by', and a 'max_count' of 1 or more");
    }

    private static (byte, string) Key(JsonElement key, string[] names)
    {
        RequireMembers(key, "type", "regex");
        var pattern = CallParameters.Text(key, "regex");
        try
        {
            if (pattern.Length > MaxPatternLength || !PortablePattern().IsMatch(pattern)
                || new Regex(pattern, RegexOptions.ECMAScript).GetGroupNumbers().Length < 2)
            {
                throw Wrong($"the regex '{CallParameters.Cut(pattern)}' needs a group, as '^(.*)$' has, and no (?<…), (?i) or \\1");
            }
        }
        catch (RegexParseException error)
        {
            throw Wrong(CallParameters.Cut(error.Message));
        }

        return (NumberOf(CallParameters.Text(key, "type"), names), pattern);
    }

    private static JsonElement.ArrayEnumerator Entries(JsonElement query, string name, int min) =>
        query.TryGetProperty(name, out var list) && list.ValueKind == JsonValueKind.Array
            && list.GetArrayLength() >= min && list.GetArrayLength() <= MaxEntries
            ? list.EnumerateArray()
            : throw Wrong($"'{name}' must be a list of {min} to {MaxEntries} entries");

    private static void RequireMembers(JsonElement value, params string[] known)
    {
        if (value.ValueKind != JsonValueKind.Object || value.EnumerateObject().Any(member => !known.Contains(member.Name)))
        {
            throw Wrong($"expected an object of {string.Join(", ", known)}, not {CallParameters.Cut(value.ToString())}");
        }
    }

    private static byte NumberOf(string name, string[] names) => Array.IndexOf(names, name) is >= 0 and var number
        ? (byte)number
        : throw Wrong($"'{CallParameters.Cut(name)}' is not one of {string.Join(", ", names)}");

    private static ModuleCallException Wrong(string reason) => new(-Errno.Invalid, reason);

    /// <summary>
    /// The syntax that C++ and .NET interpret alike. A daemon that cannot compile a pattern misreads the rest of the message.
    /// </summary>
    [GeneratedRegex(@"\A(?>\\[^1-9]|\[(?:\\.|[^\]\\])+\]|\(\?[:=!]|\((?!\?)|\{\d{1,3}(?:,\d{0,3})?\}|[^\\\[({])*\z")]
    private static partial Regex PortablePattern();
}
