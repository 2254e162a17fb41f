using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

/// <summary>Creates random racks, hosts, OSDs and pools with monitor commands. No OSD runs.</summary>
internal sealed class RandomCluster(Random random, Func<string, byte[], Task<CommandResult>> send)
{
    private const int Host = 1;
    private const int Rack = 3;

    private static readonly string[] Shapes = ["host", "osd", "hdd", "racks", "pairs", "hybrid", "sites"];

    public string PickRule(bool isErasure) => $"{Shapes[random.Next(Shapes.Length)]}_{(isErasure ? "indep" : "firstn")}";

    public async Task<ReadOnlyMemory<byte>> RunAsync(object command, byte[]? input = null)
    {
        var text = JsonSerializer.Serialize(command);
        var (code, output, status) = await send(text, input ?? []);
        Assert.True(code == 0, $"{text}: {status}");
        return output;
    }

    /// <summary>The monitors' map with all OSDs up. That affects neither CRUSH nor which upmaps are kept.</summary>
    public async Task<OsdMap> ReadMapAsync()
    {
        var bytes = await RunAsync(new { prefix = "osd getmap" });
        var map = new WireReader(bytes.Span).Read<OsdMap>();
        uint[] states = [.. map.Client.OsdStates.Select(static state => state | (uint)OsdState.Up)];
        return map with { Client = map.Client with { OsdStates = states } };
    }

    public async Task CreateAsync()
    {
        await RunAsync(new { prefix = "osd set", key = "noout" });
        await RunAsync(new { prefix = "osd set-require-min-compat-client", version = "luminous" });
        var (hosts, osds) = (random.Next(7, 11), random.Next(22, 30));
        for (var id = 0; id < osds; id++)
        {
            var host = id < 2 * hosts ? id / 2 : random.Next(hosts);
            string[] ids = [$"{id}"];
            string[] args = ["root=default", $"rack=r{host % 3}", $"host=h{host}"];
            await RunAsync(new { prefix = "osd create" });

            // This clears the state "new". ceph-mon 16.2 aborts in its health check if no OSD is up and only some are new.
            await RunAsync(new { prefix = "osd out", ids });
            await RunAsync(new { prefix = "osd in", ids });
            await RunAsync(new { prefix = "osd crush add", id, weight = random.Next(1, 4) + 0.5, args });
            await RunAsync(new { prefix = "osd crush set-device-class", @class = id % 3 == 0 ? "ssd" : "hdd", ids });
        }

        await AddRulesAsync();
        foreach (var size in Enumerable.Range(3, 2))
        {
            const string prefix = "osd pool create";
            string[] profile = [$"k={(2 * size) - 4}", "m=2"];
            var name = $"erasure{size}";
            await RunAsync(new { prefix = "osd erasure-code-profile set", name, profile });
            await RunAsync(
                new { prefix, pool = name, pg_num = 12, pool_type = "erasure", erasure_code_profile = name, rule = PickRule(true) });
            await RunAsync(new { prefix, pool = $"replicated{size}", pg_num = 16, pool_type = "replicated", size, rule = PickRule(false) });
        }
    }

    private async Task AddRulesAsync()
    {
        var crush = (await ReadMapAsync()).Client.Crush!;
        var rules = crush.Rules.ToList();
        var names = crush.RuleNames.ToDictionary();
        foreach (var shape in Shapes)
        {
            Add($"{shape}_firstn", PoolType.Replicated, Steps(crush, shape, CrushOperation.ChooseFirst, CrushOperation.ChooseLeafFirst));
            Add(
                $"{shape}_indep",
                PoolType.Erasure,
                Steps(crush, shape, CrushOperation.ChooseIndependent, CrushOperation.ChooseLeafIndependent));
        }

        var writer = new WireWriter(Features.Default);
        writer.Write(crush with { Rules = rules, RuleNames = names });
        await RunAsync(new { prefix = "osd setcrushmap" }, writer.Written.ToArray());

        void Add(string name, PoolType type, CrushStep[] steps)
        {
            names[rules.Count] = name;
            rules.Add(new CrushRule((byte)rules.Count, (byte)type, 1, 10, steps));
        }
    }

    private static CrushStep[] Steps(CrushMap crush, string shape, CrushOperation choose, CrushOperation leaf)
    {
        var emit = new CrushStep(CrushOperation.Emit, 0, 0);
        return shape switch
        {
            "host" => [Take("default"), new(leaf, 0, Host), emit],
            "osd" => [Take("default"), new(choose, 0, 0), emit],
            "hdd" => [Take("default~hdd"), new(leaf, 0, Host), emit],
            "racks" => [Take("default"), new(choose, 3, Rack), new(leaf, 2, Host), emit],
            "pairs" => [Take("default"), new(choose, 0, Host), new(choose, 2, 0), emit],
            "hybrid" => [Take("default~ssd"), new(leaf, 1, Host), emit, Take("default~hdd"), new(leaf, -1, Host), emit],
            _ => [Take("r0"), new(leaf, 2, Host), emit, Take("r1"), new(leaf, 2, Host), emit, Take("r2"), new(leaf, 2, Host), emit],
        };

        CrushStep Take(string name) => new(CrushOperation.Take, CrushIndex.Of(crush).Find(name)!.Value, 0);
    }
}
