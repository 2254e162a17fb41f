using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Manager.Commands;

namespace MgrPlatform.Manager.Tests.Commands;

/// <summary>What docs/reference/manager-commands.md promises, beside what a real ceph-mgr declares.</summary>
public sealed partial class CommandPageTests
{
    /// <summary>A real manager lists its modules' commands first, then its own.</summary>
    private const string FirstOwn = "cmd236";

    private static readonly string Page = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "docs", "manager-commands.md"));

    private static readonly string[] Real =
    [
        .. JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "ceph-16.2.15", "mgr-command-descriptions.json")))!
            .AsObject().Where(static command => string.CompareOrdinal(command.Key, FirstOwn) >= 0)
            .Select(static command => string.Join(' ', command.Value!["sig"]!.AsArray().OfType<JsonValue>()))
            .Order(StringComparer.Ordinal),
    ];

    [Fact]
    public void The_docs_list_every_ceph_mgr_command_and_each_is_implemented()
    {
        var named = Rows().Matches(Page).SelectMany(static row => Names(row.Groups[1].Value));

        Assert.Equal(Real.Append("osd ok-to-upgrade").Order(StringComparer.Ordinal), named.Order(StringComparer.Ordinal));
        Assert.All(named, static prefix => Assert.True(BuiltInCommands.Has(prefix), prefix));
    }

    private static IEnumerable<string> Names(string text) => Code().Matches(text).Select(static name => name.Groups[1].Value);

    [GeneratedRegex("^\\| (`[^|]+) \\|", RegexOptions.Multiline)]
    private static partial Regex Rows();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}
