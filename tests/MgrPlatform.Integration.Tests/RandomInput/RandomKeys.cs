using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.RandomInput;

/// <summary>Monitor commands that store arbitrary keys and options, and mutations of the records that the manager wrote.</summary>
internal sealed class RandomKeys(Mutator random, List<KeyValuePair<string, string>> records)
{
    private const int MaxExtraKeys = 40;

    private static readonly string[] RecordOwners = [".packages", ".schedules", ".secrets", ".actions", ".modes"];
    private static readonly string[] Owners = [.. RecordOwners, "planner", "hello", "absent", ""];
    private static readonly string[] Names =
    [
        "planner", "hello", "modules", "managers", "trust", "index", "require_signature", "require_sandbox", "job", "pause", "x",
    ];

    private static readonly string[] Options =
    [
        "interval", "x/interval", "port", "token", "sandbox", "log_level", "log_to_cluster", "log_to_file", "memory_mib",
        "command_deadline_s",
    ];

    private readonly Queue<JsonObject> _removals = new();

    /// <summary>Makes the manager write a record of each kind.</summary>
    public static async Task<RandomKeys> CreateAsync(InProcessCluster cluster, Mutator random)
    {
        var package = await File.ReadAllBytesAsync(TestPackage.Make(cluster.Folder, "1.0.0"), TestContext.Current.CancellationToken);
        var installed = await cluster.Dev.Admin.Client.Manager.CommandAsync(
            """{"prefix": "module install", "grant": true}""", package, Eventually.Limit, TestContext.Current.CancellationToken);
        Assert.True(installed.IsSuccess, installed.Status);
        await cluster.AskAsync("module secret set planner token", "s3cr3t-value");
        await cluster.AskAsync("module mode planner observe");
        await cluster.PresetOptionAsync("planner", "behavior", "flag");
        await cluster.AskAsync("module schedule run planner job");
        await cluster.AskAsync("module schedule pause planner job");

        List<KeyValuePair<string, string>> records = [];
        string[] prefixes =
        [
            ".packages/modules/", ".packages/managers/", ".schedules/planner/job/", ".secrets/", ".actions/planner/", ".modes/",
        ];
        foreach (var prefix in prefixes)
        {
            var dump = await cluster.UntilTextAsync($"config-key dump mgr/{prefix}", $"\"mgr/{prefix}");
            var pairs = JsonNode.Parse(dump.OutputText)!.AsObject();
            records.AddRange(pairs.Select(static pair => KeyValuePair.Create(pair.Key, $"{pair.Value}")));
        }

        records.Add(new("device/disk", """{"life_expectancy_min": "2040-1-1", "life_expectancy_max": "2041-1-1", "wear_level": "0.5"}"""));
        return new RandomKeys(random, records);
    }

    public JsonObject NextCommand()
    {
        if (_removals.Count > MaxExtraKeys)
        {
            return _removals.Dequeue();
        }

        if (random.OneIn(5))
        {
            var name = random.OneIn(3) ? ArbitraryKey() : $"mgr/planner/{random.Pick(Options)}";
            var text = random.OneIn(5) ? random.MutateJson("""{"network": {"listen": [0, "option:port"]}}""") : random.Text();
            _removals.Enqueue(new JsonObject { ["prefix"] = "config rm", ["who"] = "mgr", ["name"] = name });
            return new JsonObject { ["prefix"] = "config set", ["who"] = "mgr", ["name"] = name, ["value"] = text, ["force"] = true };
        }

        var (key, value) = random.Pick(records);
        if (random.OneIn(2))
        {
            var nameStart = key.IndexOf('/', StringComparison.Ordinal) + 1;
            key = random.OneIn(2) ? ArbitraryKey() : key[..nameStart] + random.MutateText(key[nameStart..]);
            _removals.Enqueue(new JsonObject { ["prefix"] = "config-key rm", ["key"] = key });
        }

        if (!random.OneIn(5))
        {
            value = value.StartsWith('{') && !random.OneIn(6) ? random.MutateJson(value) : random.MutateText(value);
        }

        return new JsonObject { ["prefix"] = "config-key set", ["key"] = key, ["val"] = value };
    }

    private string ArbitraryKey()
    {
        var key = $"mgr/{random.Pick(Owners)}";
        while (!random.OneIn(3))
        {
            key += "/" + (random.OneIn(3) ? random.Text() : random.Pick(Names));
        }

        return key;
    }
}
