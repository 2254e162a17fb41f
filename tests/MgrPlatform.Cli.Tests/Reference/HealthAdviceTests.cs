using System.Text.RegularExpressions;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Reference;

/// <summary>The console shows this advice whatever the cluster's state, so nothing reviews its commands.</summary>
public sealed partial class HealthAdviceTests
{
    [Fact]
    public void Every_command_in_the_fixed_advice_only_reads()
    {
        var lines = HealthCheckPage.Read()
            .SelectMany(static check => QuotedCommand().Matches(check.Meaning).Select(static match => match.Value).Append(check.Command));

        Assert.All(lines, static line => Assert.True(OnlyReads(line), $"'{line}' is not known to only read"));
    }

    [Theory]
    [InlineData("mon@")]
    [InlineData("mgr@")]
    public void A_command_that_names_the_unit_of_Ceph_also_names_that_of_mgrp(string unit) => Assert.All(
        HealthCheckPage.Read().Where(check => check.Command.Contains($"ceph-{unit}", StringComparison.Ordinal)),
        check => Assert.Contains($"mgrp-{unit}", check.Command, StringComparison.Ordinal));

    [Theory]
    [InlineData("ceph osd unset noout")]
    [InlineData("ceph pg repair {pg}")]
    [InlineData("ceph pg {pg} mark_unfound_lost delete")]
    [InlineData("ceph health mute X")]
    [InlineData("ceph module reload {name}")]
    [InlineData("ceph enable_auth true")]
    [InlineData("ceph df && ceph osd out 1")]
    [InlineData("systemctl start ceph-osd@1")]
    public void A_change_is_recognized(string line) => Assert.False(OnlyReads(line));

    private static bool OnlyReads(string line) => !line.Any(";&|>`$".Contains) && line.Split(' ') switch
    {
        ["systemctl", "status", _, ..] or ["df" or "iostat", ..] or ["ceph", "-s"] => true,
        ["ceph", "pg", "{pg}", var command, ..] => CephCommandTable.Find("osd", command) is { AlwaysReads: true },
        ["ceph", .. var words] => LongestPrefixReads(words),
        _ => false,
    };

    private static bool LongestPrefixReads(string[] words)
    {
        var prefix = string.Join(' ', words);
        if (CommandCatalog.ModuleHost.Table.Find(prefix) is { } own)
        {
            return own.Declaration.Permission == "r";
        }

        var row = CephCommandTable.Find(CephCommandTable.Cluster, prefix) ?? CephCommandTable.Find(CephCommandTable.Module, prefix);
        return row?.AlwaysReads ?? (words.Length > 1 && LongestPrefixReads(words[..^1]));
    }

    [GeneratedRegex(@"\bceph [^']+")]
    private static partial Regex QuotedCommand();
}
