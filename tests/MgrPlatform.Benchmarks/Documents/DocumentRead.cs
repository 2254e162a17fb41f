using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Groups;
using MgrPlatform.Benchmarks.Hosting;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Benchmarks.Documents;

/// <summary><c>get("osd_map")</c> of a cluster of 2000 OSDs, as the module sees it: the clock runs inside the module.</summary>
internal sealed class DocumentRead : IBenchmark
{
    private const string Document = "osd_map";
    private const int Osds = 2000;
    private const int WarmUps = 3;
    private const double UnchangedGoal = 1;
    private const double NewVersionGoal = 25;

    public string Name => "get(osd_map)";

    public async Task RunAsync(Report report, Pace pace)
    {
        var map = Map();
        var serialised = new Samples();
        foreach (var language in (BenchLanguage[])[BenchLanguage.Python, BenchLanguage.JavaScript])
        {
            await ReadAsync(report, pace, map, language, serialised);
        }

        report.Add(
            Name, "host serialises a new version", serialised, note: $"{Json(map).Length / 1e6:0.0} MB, once a version whoever asks");
    }

    private async Task ReadAsync(Report report, Pace pace, OsdMap map, BenchLanguage language, Samples serialised)
    {
        await using var host = await BenchHost.StartAsync(language.Module("bench"));
        var prefix = $"bench {language.Suffix}";
        var read = new JsonObject { ["prefix"] = $"{prefix} get", ["count"] = 1 };
        var fresh = new Samples();
        for (var version = -WarmUps; version < pace.Versions; version++)
        {
            var took = Publish(map, host.Backend.Documents, version);
            var times = await host.TimesAsync(read);
            if (version >= 0)
            {
                serialised.Add(took);
                fresh.AddRange(times);
            }
        }

        read["count"] = pace.Reads;
        var unchanged = new Samples();
        await host.TimesAsync(read); // Warm-up.
        unchanged.AddRange(await host.TimesAsync(read));

        var file = Path.Combine(host.Folder, "osd_map.json");
        await File.WriteAllBytesAsync(file, Json(map).ToArray());
        var parse = new JsonObject { ["prefix"] = $"{prefix} parse", ["file"] = file, ["count"] = pace.Versions };
        var parsed = new Samples();
        await host.TimesAsync(parse); // Warm-up.
        parsed.AddRange(await host.TimesAsync(parse));

        report.Add(Name, $"{language.Title}, unchanged", unchanged, goal: UnchangedGoal);
        report.Add(
            Name, $"{language.Title}, new version", fresh, goal: NewVersionGoal,
            note: $"serialised before; {fresh.P50 / parsed.P50:0.00} x the parser alone");
        report.Add(Name, $"{language.Title}, parser alone", parsed, note: "the same text, in the same process");
    }

    /// <summary>Hands the host the next epoch, with another flag; gives the milliseconds of its serialisation.</summary>
    private static double Publish(OsdMap map, DocumentSet documents, int version)
    {
        var next = map.Client with { Epoch = (uint)(version + WarmUps + 1), Flags = version % 2 == 0 ? OsdMapFlags.NoOut : 0 };
        var start = Stopwatch.GetTimestamp();
        var json = Json(new OsdMap(next, map.Daemons, 0));
        var took = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        documents.Replace(Document, () => json);
        return took;
    }

    private static ReadOnlyMemory<byte> Json(OsdMap map) => JsonBytes.Write(json => map.Dump(json, Release.Pacific));

    private static OsdMap Map()
    {
        EntityAddressVector[] addresses = [.. Enumerable.Range(0, Osds).Select(Addresses)];
        return new OsdMap(
            new PgScene(Osds).Map(UTime.Zero).Client with { ClientAddresses = addresses },
            new OsdMapDaemonPart
            {
                ClusterAddresses = addresses,
                HeartbeatBackAddresses = addresses,
                HeartbeatFrontAddresses = addresses,
                Infos = [.. addresses.Select(static _ => new OsdInfo())],
                ExtraInfos = [.. addresses.Select(static _ => new OsdExtraInfo(UTime.Zero, 0, 0, Features.Default, 0, UTime.Zero, 0))],
                Uuids = [.. addresses.Select(static _ => Guid.NewGuid())],
            },
            0);
    }

    private static EntityAddressVector Addresses(int osd)
    {
        var text = $"[v2:10.9.20.{1 + (osd / 12)}:6800/{20_000 + osd},v1:10.9.20.{1 + (osd / 12)}:6801/{20_000 + osd}]";
        return EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? addresses)
            ? addresses
            : throw new FormatException(text);
    }
}
