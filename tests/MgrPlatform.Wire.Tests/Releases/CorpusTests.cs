using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Maps.Quorum;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Wire.Tests.Releases;

/// <summary>Objects that Ceph releases encoded (ceph-object-corpus), read in place from <c>RELEASE/objects/TYPE/HASH</c>.</summary>
public sealed class CorpusTests
{
    private static readonly Dictionary<string, Action<byte[]>> Decoders = new()
    {
        ["CrushWrapper"] = Decode<CrushMap>,
        ["DaemonHealthMetric"] = Decode<DaemonHealthMetric>,
        ["FSMap"] = Decode<FsMap>,
        ["LogEntry"] = Decode<LogEntry>,
        ["MDSHealthMetric"] = Decode<MdsHealthMetric>,
        ["MDSMap"] = Decode<MdsMap>,
        ["MgrMap"] = Decode<MgrMap>,
        ["MonMap"] = Decode<MonMap>,
        ["MonitorDBStore::Transaction"] = Decode<StoreTransaction>,
        ["OSDMap"] = Decode<OsdMap>,
        ["OSDMap::Incremental"] = Decode<OsdMapIncremental>,
        ["OSDSuperblock"] = Decode<OsdSuperblock>,
        ["PGMapDigest"] = Decode<PgMapDigest>,
        ["PerfCounterType"] = Decode<PerfCounterType>,
        ["ServiceMap"] = Decode<ServiceMap>,
        ["health_check_map_t"] = Decode<HealthCheckMap>,
        ["osd_stat_t"] = Decode<OsdStat>,
        ["pg_history_t"] = Decode<PgHistory>,
        ["pg_pool_t"] = Decode<PgPool>,
        ["pg_stat_t"] = Decode<PgStat>,
        ["pool_stat_t"] = Decode<PoolStat>,
    };

    [Fact]
    public void Every_object_of_the_corpus_decodes()
    {
        var corpus = Environment.GetEnvironmentVariable("MGRP_CORPUS") ?? "";
        Assert.SkipWhen(corpus.Length == 0, "set MGRP_CORPUS to the absolute path of a subset of ceph-object-corpus");
        Assert.True(Directory.Exists(corpus), $"MGRP_CORPUS is not a directory: {corpus}");
        var files = Directory.GetDirectories(corpus)
            .SelectMany(static release => Directory.GetFiles(Path.Combine(release, "objects"), "*", SearchOption.AllDirectories))
            .Order(StringComparer.Ordinal)
            .ToList();
        List<string> failures = [];

        foreach (var file in files)
        {
            try
            {
                Decoders[Path.GetFileName(Path.GetDirectoryName(file))!](File.ReadAllBytes(file));
            }
            catch (WireFormatException error)
            {
                failures.Add($"{Path.GetRelativePath(corpus, file)}: {error.Message}");
            }
        }

        Assert.NotEmpty(files);
        Assert.True(failures.Count == 0, $"{failures.Count} of {files.Count} objects do not decode:\n{string.Join('\n', failures)}");
        TestContext.Current.TestOutputHelper!.WriteLine($"{files.Count} objects decoded");
    }

    private static void Decode<T>(byte[] bytes)
        where T : IWireType<T>
    {
        var reader = new WireReader(bytes);
        var encoded = WireWriter.Encode(reader.Read<T>());

        // What was decoded must also survive being passed on.
        var again = new WireReader(encoded);
        Assert.Equal(encoded, WireWriter.Encode(again.Read<T>()));
    }
}
