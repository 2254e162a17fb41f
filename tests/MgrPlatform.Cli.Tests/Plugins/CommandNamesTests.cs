using System.Text.Json;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Plugins;

public sealed class CommandNamesTests
{
    [Theory]
    [InlineData("osd sett", "osd set")]
    [InlineData("osd pool craete", "osd pool create")]
    [InlineData("osd  tree", "osd tree")]
    [InlineData("OSD set", "osd set")]
    [InlineData("config_key get", "config-key get")]
    [InlineData("balancr", "balancer")]
    public void An_entry_with_one_typo_is_reported_as_misspelled(string entry, string meant)
    {
        var unknown = CommandNames.FindUnknown(entry);

        Assert.True(unknown?.IsMisspelled);
        Assert.EndsWith($"did you mean '{meant}'?", unknown!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hello")]
    [InlineData("zfs")]
    [InlineData("maintenance start")]
    [InlineData("osd set noout")]
    public void A_dissimilar_entry_is_not_called_misspelled(string entry) => Assert.False(CommandNames.FindUnknown(entry)?.IsMisspelled);

    [Theory]
    [InlineData("*")]
    [InlineData("osd pool")]
    [InlineData("orch ps")]
    [InlineData("osd status")]
    [InlineData("module rollback")]
    public void A_known_command_or_command_prefix_is_accepted(string entry) => Assert.Null(CommandNames.FindUnknown(entry));

    [Theory]
    [InlineData("mon")]
    [InlineData("mgr")]
    public void No_command_of_a_real_cluster_is_called_misspelled(string daemon)
    {
        var file = RepositoryFolder.File($"tests/assets/ceph-16.2.15/{daemon}-command-descriptions.json");
        using var descriptions = JsonDocument.Parse(File.ReadAllBytes(file));
        string[] prefixes =
        [
            .. descriptions.RootElement.EnumerateObject().Select(static command => string.Join(
                ' ', command.Value.GetProperty("sig").EnumerateArray().TakeWhile(static word => word.ValueKind == JsonValueKind.String))),
        ];

        Assert.NotEmpty(prefixes);
        Assert.DoesNotContain(prefixes, static prefix => CommandNames.FindUnknown(prefix) is { IsMisspelled: true });
    }
}
