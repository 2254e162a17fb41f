using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Profiles of erasure codes as a monitor of Ceph 16.2.15 answered: <c>assets/commands/erasure-profiles-16.2.15.tsv</c>.</summary>
public sealed class ErasureCodeProfileTests
{
    private const int NoErrno = 100; // Plugins have codes of their own, which tell a client nothing.
    private const int Invalid = 22;
    private const int Lines = 271;

    /// <summary>
    /// What Ceph takes, and should not. Tried with <c>ceph-erasure-code-tool</c>: lost chunks come back as other data, or restoring them
    /// crashes. The others could never be stored, or restored.
    /// </summary>
    private static readonly SortedSet<string> Harmful = new(StringComparer.Ordinal)
    {
        "k=2 m=2 technique=blaum_roth w=7 packetsize=32",
        "k=2 m=3 technique=liberation w=7 packetsize=32",
        "plugin=clay k=4 m=3 scalar_mds=shec technique=multiple",
        "plugin=isa k=2 m=1 mapping=_DD",
        "plugin=isa k=2 m=1 mapping=DD_",
        "plugin=clay k=4 m=2 mapping=DDDD__",
        "plugin=shec k=4 m=3 c=2 mapping=DDDD___",
        "plugin=shec k=8 m=4 c=3 w=16",
        "plugin=shec k=8 m=4 c=3 w=7",
        "plugin=shec k=8 m=4 c=3 w=abc",
        "k=4 m=2 technique=cauchy_good packetsize=-8",
        "k=2 m=1 stripe_unit=0",
        "k=2 m=1 stripe_unit=128M",
        "k=2 m=1 stripe_unit=4G",
        "k=2 m=1 stripe_unit=8G",
        "k=2 m=1 stripe_unit=1T",
        "plugin=lrc mapping=DD__ layers=[ [ \"DDc_\", \"\" ] ]",
        "plugin=lrc mapping=___ layers=[ [ \"DDc\", \"\" ] ]",
        "plugin=lrc mapping=DD_ layers=[ [ \"DDc\", \"\", \"more\" ] ] trailing",
    };

    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly OsdCluster _cluster = new(6);
    private readonly MonitorCommand _set;
    private readonly MonitorCommand _create;

    public ErasureCodeProfileTests()
    {
        _cluster.Leader.Command("osd crush set-device-class", ("class", "hdd"), ("ids", new[] { "0", "1", "2", "3", "4", "5" }));
        var commands = _cluster.Service.Commands;
        _set = commands.Single(static command => command.Prefix == "osd erasure-code-profile set");
        _create = commands.Single(static command => command.Prefix == "osd pool create");
    }

    [Fact]
    public void A_profile_and_its_pool_match_those_that_ceph_mon_creates()
    {
        List<string> differences = [];
        var lines = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "commands/erasure-profiles-16.2.15.tsv"));
        foreach (var line in lines)
        {
            var cells = line.Split('\t');
            var words = JsonSerializer.Deserialize<string[]>(cells[0])!;
            var text = string.Join(' ', words);
            var (expected, actual) = (Harmful.Contains(text) ? $"{Invalid}" : Expected(cells), Reply(words));
            if (expected != actual)
            {
                differences.Add($"{text}\n  Ceph {expected}\n  ours {actual}");
            }
        }

        Assert.Empty(differences);
        Assert.Equal(Lines, lines.Length);
    }

    [Fact]
    public void The_blaum_roth_technique_defaults_to_a_word_size_of_6() => Assert.Equal(
        "6", ErasureCodeProfile.Read(ErasureCodeProfile.Parse(["technique=blaum_roth"], new())).Parameters["w"]);

    [Fact]
    public void Health_reports_bad_profiles_and_pools_that_an_older_release_stored()
    {
        Assert.Empty(ErasureCodeHealth.Check(_cluster.Map));
        var usual = _cluster.Map.Client.ErasureCodeProfiles["default"];
        var map = _cluster.Map with
        {
            Client = _cluster.Map.Client with
            {
                ErasureCodeProfiles = new SortedDictionary<string, OrderedDictionary<string, string>>
                {
                    ["default"] = usual,
                    ["typo"] = new() { ["k"] = "2", ["m"] = "1", ["plugin"] = "jersure" },
                    ["packets"] = new() { ["k"] = "2", ["m"] = "1", ["plugin"] = "jerasure", ["technique"] = "cauchy_good", ["w"] = "8" },
                },
                Pools = new SortedDictionary<long, PgPool>
                {
                    [1] = new() { Type = PoolType.Erasure, Size = 4, StripeWidth = 8192, ErasureCodeProfile = "default" },
                    [2] = new() { Type = PoolType.Erasure, Size = 3, StripeWidth = 8192, ErasureCodeProfile = "packets" },
                    [3] = new() { Type = PoolType.Erasure, Size = 3, StripeWidth = 8192, ErasureCodeProfile = "typo" },
                    [4] = new() { Type = PoolType.Replicated, Size = 3 },
                },
                PoolNames = new SortedDictionary<long, string> { [1] = "good", [2] = "stripes", [3] = "typos", [4] = "copies" },
            },
        };

        var (code, check) = Assert.Single(ErasureCodeHealth.Check(map));

        Assert.Equal(("ERASURE_CODE_UNUSABLE", HealthSeverity.Error), (code, check.Severity));
        Assert.Equal("2 pool(s) and 1 erasure code profile(s) cannot be used by OSDs", check.Summary);
        Assert.Contains("ceph osd pool rm stripes stripes --yes-i-really-really-mean-it", check.Detail[0], StringComparison.Ordinal);
        Assert.Contains("ceph osd erasure-code-profile rm typo", check.Detail[2], StringComparison.Ordinal);
        Assert.Equal([2L, 3L], map.Client.Pools.Keys.Where(pool => ErasureCodeHealth.CrashesOsds(map, pool)));
    }

    private static string Expected(string[] cells) =>
        cells[1] == "0" ? string.Join('\t', cells[1..])
        : int.TryParse(cells[1], CultureInfo.InvariantCulture, out var errno) && errno < NoErrno ? $"{errno}"
        : $"{Invalid}";

    private string Reply(string[] words)
    {
        // Each as if it were the first: nothing is committed.
        _cluster.Service.BeginLeading();
        try
        {
            var profile = words.Where(static word => word != "--force").ToArray();
            Do(_set, new { name = "p", profile, force = profile.Length < words.Length });
            Do(_create, new { pool = "p", pg_num = 1, pool_type = "erasure", erasure_code_profile = "p" });
        }
        catch (CommandException refused)
        {
            return $"{refused.Errno}";
        }

        var pending = _cluster.Service.Pending;
        var pool = Assert.Single(pending.NewPools).Value;
        var stored = string.Join(", ", pending.NewProfiles["p"].Select(static pair => $"{Json(pair.Key)}: {Json(pair.Value)}"));
        var steps = pending.Crush.Rules[pool.CrushRule]!.Steps.Where(static step => step.Operation is CrushOperation.ChooseIndependent
            or CrushOperation.ChooseLeafIndependent);
        var rule = string.Join(", ", steps.Select(step =>
            $"{(step.Operation == CrushOperation.ChooseIndependent ? "choose" : "chooseleaf")}_indep {step.First} "
            + pending.Crush.TypeNames[step.Second]));
        return $"0\t{{{stored}}}\t{pool.Size}\t{pool.MinSize}\t{pool.StripeWidth}\t{rule}";
    }

    private void Do(MonitorCommand command, object arguments) => command.WriteHandler!(new CommandCall(
        _cluster.SessionOf(0), CommandArguments.Parse(JsonSerializer.Serialize(arguments)), default));

    private static string Json(string text) => JsonSerializer.Serialize(text, Plain);
}
