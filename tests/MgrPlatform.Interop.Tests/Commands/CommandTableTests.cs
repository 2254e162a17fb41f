using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Monitors;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Commands;

/// <summary>Compares the command tables of running monitors. <c>docs/monitors/differences.md</c> has the exceptions.</summary>
public sealed partial class CommandTableTests
{
    // ceph-mon leaves out attributes for older clients, so it is asked with the librados of its own release.
    private const string Program = """
        import sys, rados
        with rados.Rados(conffile=sys.argv[1]) as cluster:
            print(cluster.mon_command('{"prefix": "get_command_descriptions"}', b'')[1].decode())
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific, "pacific", "16.2")]
    [InlineData(CephRelease.Tentacle, "tentacle", "20.2")]
    public async Task The_table_differs_from_that_of_ceph_mon_exactly_as_the_manual_says(CephRelease release, string name, string number)
    {
        ClusterFixture.Need(release);
        var plan = new ClusterPlan(release) { Osds = 0, HasManager = false, HasFileSystem = false };
        await using var ceph = await RealCluster.StartAsync(plan, Token);
        await using var mgrp = await MixedCluster.StartAsync(1);
        await mgrp.AskAsync("osd", "require-osd-release", name, "--yes-i-really-mean-it");

        var theirs = await FetchAsync(release, ceph.PathInside("ceph.conf"));
        var ours = await FetchAsync(CephRelease.Pacific, mgrp.Conf);

        var found = CommandTableComparison.Differences(theirs, ours).ToList();
        var documented = Documented(number).ToList();
        List<string> faults =
        [
            .. found.Except(documented).Select(static difference => $"not in the manual: {difference}"),
            .. documented.Except(found).Select(static difference => $"only in the manual: {difference}"),
        ];
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    public void The_manual_lists_the_commands_that_are_refused_by_name()
    {
        var refused = CommandCatalog.Monitor.Declarations.Where(static row => row.Traits.HasFlag(CommandTraits.Unsupported));

        Assert.Equal(
            refused.Select(static row => row.Prefix).Order(StringComparer.Ordinal),
            Rows("Unsupported features").SelectMany(static row => Quoted(row[0])).Order(StringComparer.Ordinal));
    }

    private static async Task<JsonObject> FetchAsync(CephRelease client, string conf)
    {
        var run = await ToolBatch.PythonAsync(CephInstallation.Of(client), Program, [conf], default, Token);
        Assert.True(run.ExitCode == 0, run.Everything);
        return JsonNode.Parse(run.Text)!.AsObject();
    }

    private static IEnumerable<string> Documented(string release)
    {
        var missing = Of("Missing commands").SelectMany(static row => Quoted(row[0])).Select(static command => $"{command}: missing");
        var added = Of("Unsupported features").Concat(Of("Commands from later Ceph releases"))
            .SelectMany(static row => Quoted(row[0]))
            .Select(static command => $"{command}: added");
        var arguments =
            from row in Of("Arguments")
            from command in Quoted(row[0])
            from difference in Quoted(row[2])
            select $"{command}: {difference}";
        return missing.Concat(added).Concat(arguments);

        IEnumerable<string[]> Of(string heading) => Rows(heading).Where(row => row[1].Contains(release, StringComparison.Ordinal));
    }

    private static IEnumerable<string[]> Rows(string heading) => File.ReadLines(ToolBatch.Asset("differences.md"))
        .SkipWhile(line => line != $"## {heading}")
        .Skip(1)
        .TakeWhile(static line => !line.StartsWith("## ", StringComparison.Ordinal))
        .Where(static line => line.StartsWith("| `", StringComparison.Ordinal))
        .Select(static line => line.Split('|')[1..]);

    private static IEnumerable<string> Quoted(string cell) => CodeSpan().Matches(cell).Select(static match => match.Groups[1].Value);

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex CodeSpan();
}
