using System.Diagnostics;
using System.Numerics;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Benchmarks.Maps;

/// <summary>Maps every PG of a pool, with mgrp and with <c>osdmaptool --test-map-pgs</c> in turn, and checks that they agree.</summary>
internal sealed class CrushMapping : IBenchmark
{
    private const string OsdMapTool = "/usr/bin/osdmaptool";
    private const double Goal = 0.5;

    public string Name => "crush mapping";

    public async Task RunAsync(Report report, Pace pace)
    {
        if (!File.Exists(OsdMapTool))
        {
            report.Skip(Name, "", $"{OsdMapTool} is not installed");
            return;
        }

        var folder = Directory.CreateTempSubdirectory("mgrp-crush-");
        try
        {
            var file = Path.Combine(folder.FullName, "osdmap");
            await CompareAsync(report, pace, "1,000 OSDs, 32,768 PGs", RackedOsdMap.Create(1000, 32_768, PoolType.Replicated), file);
            await CompareAsync(report, pace, "1,000 OSDs, 8,192 PGs of 8+3", RackedOsdMap.Create(1000, 8192, PoolType.Erasure), file);
            await CompareAsync(report, pace, "10,000 OSDs, 262,144 PGs", RackedOsdMap.Create(10_000, 262_144, PoolType.Replicated), file);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task CompareAsync(Report report, Pace pace, string size, OsdMap map, string file)
    {
        var bytes = WireWriter.Encode(map);
        await File.WriteAllBytesAsync(file, bytes);
        await File.WriteAllBytesAsync(file + ".empty", WireWriter.Encode(RackedOsdMap.WithPgs(map, 1)));
        RequireEqual(map, await RunToolAsync(file, "--test-map-pgs-dump"));
        for (var warm = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(warm) < pace.WarmUp;)
        {
            ReadAll(new PgMapper(map));
        }

        Samples tool = new(), toolStart = new(), oneThread = new(), allCores = new(), update = new();
        var next = RackedOsdMap.WithOsdOut(map, 7);
        for (var round = 0; round < pace.Rounds; round++)
        {
            await TimeToolAsync(tool, file);
            await TimeToolAsync(toolStart, file + ".empty");

            // A map that was just decoded, so that compiling its CRUSH map counts.
            var decoded = new WireReader(bytes).Read<OsdMap>();
            Time(oneThread, () => ReadAll(new PgMapper(decoded)));
            var mapper = new PgMapper(map);
            Time(allCores, mapper.ComputeAll);
            Time(update, () => new PgMapper(next, mapper).ComputeAll());
        }

        report.Add(Name, $"{size}: osdmaptool", tool, note: $"of which {toolStart.P50:0} ms are its start");
        report.Add(Name, $"{size}: one thread", oneThread, note: $"vectors of {Vector<uint>.Count} draws");
        report.AddFigure(
            Name, $"{size}: mgrp / Ceph", oneThread.P50 / (tool.P50 - toolStart.P50), "x", Goal, "without osdmaptool's start; same OSDs");
        report.Add(Name, $"{size}: all cores", allCores, note: $"{Environment.ProcessorCount} cores");
        report.Add(Name, $"{size}: update after osd out", update);
    }

    private static void Time(Samples samples, Action action)
    {
        var start = Stopwatch.GetTimestamp();
        action();
        samples.AddMilliseconds(start);
    }

    private static async Task TimeToolAsync(Samples samples, string file)
    {
        var start = Stopwatch.GetTimestamp();
        await RunToolAsync(file, "--test-map-pgs");
        samples.AddMilliseconds(start);
    }

    private static void ReadAll(PgMapper mapper)
    {
        var pgs = mapper.OpenPool(RackedOsdMap.PoolId);
        for (var seed = 0u; seed < pgs.Count; seed++)
        {
            pgs.MoveTo(seed);
        }
    }

    private static void RequireEqual(OsdMap map, string dump)
    {
        var lines = dump.Split('\n').ToHashSet();
        var pgs = new PgMapper(map).OpenPool(RackedOsdMap.PoolId);
        for (var seed = 0u; seed < pgs.Count; seed++)
        {
            pgs.MoveTo(seed);
            var line = $"{RackedOsdMap.PoolId}.{seed:x}\t[{string.Join(',', pgs.Acting.ToArray())}]\t{pgs.ActingPrimary}";
            if (!lines.Contains(line))
            {
                throw new InvalidOperationException($"osdmaptool disagrees with this mapping: {line}");
            }
        }
    }

    private static async Task<string> RunToolAsync(string file, string option)
    {
        var start = new ProcessStartInfo(OsdMapTool, [file, option]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"osdmaptool {option} failed: {await errors}");
    }
}
