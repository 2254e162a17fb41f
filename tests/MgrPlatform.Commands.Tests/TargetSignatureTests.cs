using System.Text.Json;
using MgrPlatform.TestKit;

namespace MgrPlatform.Commands.Tests;

public sealed class TargetSignatureTests
{
    private const string SinceReef = "dump tree +root, fs snap-schedule add +snap_schedule, fs snap-schedule list +path";

    /// <summary>Each difference changes what an installed module can send, so a new one needs a decision.</summary>
    [Theory]
    [InlineData("16.2.15", "client evict -filters, dump tree +root, session evict -filters")]
    [InlineData("18.2.7", $"{SinceReef}, orch apply nvmeof +pool")]
    [InlineData("20.2.4", $"{SinceReef}, orch daemon add nvmeof +group")]
    public void A_real_release_keeps_the_values_of_the_table_and_differs_in_few_requirements(string release, string expected)
    {
        var targets = File.ReadLines(RepositoryFolder.File($"tests/assets/ceph-commands/{release}.tsv"))
            .Select(static line => line.Split('\t'))
            .GroupBy(static cells => cells[0], static cells => cells[3] == "-" ? cells[1] : $"{cells[1]} {cells[3]}");

        Assert.Equal(expected, string.Join(", ", targets.SelectMany(static target => Compare(target.Key, Describe(target)))));
    }

    [Fact]
    public void The_mgrp_daemons_require_what_the_table_does()
    {
        Assert.Empty(Compare(CephCommandTable.Cluster, CommandCatalog.Monitor.Table.Or(CommandCatalog.Manager.Table)));
        Assert.Empty(Compare("mon", CommandCatalog.MonitorTell.Table));
    }

    private static CommandTable Describe(IEnumerable<string> signatures)
    {
        var declared = signatures.Select(static signature => new CommandDeclaration(signature, "", "rw"));
        var reply = JsonBytes.Write(json => CommandDescriptions.WriteVerbatim(json, declared, isFull: true));
        return CommandDescriptions.FromJson(JsonElement.Parse(reply.Span)).Table;
    }

    private static List<string> Compare(string target, CommandTable described)
    {
        List<string> differences = [];
        foreach (var prefix in CephCommandTable.PrefixesOf(target))
        {
            var row = CephCommandTable.Find(target, prefix)!;
            foreach (var argument in TargetSignature.Find(described, prefix, row.Signature, row.Exceptions, true)!.Arguments)
            {
                var known = row.Signature.Arguments.FirstOrDefault(candidate => candidate.Name == argument.Name);
                if (argument.IsRequired != (known?.IsRequired ?? false))
                {
                    differences.Add($"{prefix} {(argument.IsRequired ? '+' : '-')}{argument.Name}");
                }

                if (known is not null && IsNarrower(argument, known))
                {
                    differences.Add($"{prefix} {argument}");
                }
            }
        }

        return differences;
    }

    private static bool IsNarrower(ArgumentDeclaration argument, ArgumentDeclaration known) =>
        (argument.Type == ArgumentType.Choices && known.Choices.Except(argument.Choices).Any())
        || (argument.Range is { } range && $"{range}" != $"{known.Range}")
        || (argument.GoodCharacters is { } characters && characters.Pattern != known.GoodCharacters?.Pattern)
        || argument.IsList != known.IsList;
}
