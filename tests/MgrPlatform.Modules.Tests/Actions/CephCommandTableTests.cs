using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class CephCommandTableTests
{
    [Theory]
    [InlineData("16.2.15")]
    [InlineData("18.2.7")]
    [InlineData("20.2.4")]
    public void Every_command_of_a_release_has_an_effect_and_all_its_arguments(string release)
    {
        var lines = File.ReadAllLines(RepositoryFolder.File($"tests/assets/ceph-commands/{release}.tsv"));

        Assert.NotEmpty(lines);
        Assert.All(lines, static line =>
        {
            var cells = line.Split('\t');
            var row = CephCommandTable.Find(cells[0], cells[1]);
            Assert.NotNull(row);
            Assert.Null(Record.Exception(() => row.OnlyReads([])));
            Assert.True(row.IsRecordable(isJson: true) || !row.IsRecordable(isJson: false));
            var known = row.Signature.Arguments.Select(static argument => argument.Name).ToHashSet();
            var exceptions = row.Exceptions;
            Assert.Subset(known, new HashSet<string>([.. exceptions.NotNull, .. exceptions.Input, .. exceptions.Unchecked]));
            Assert.Empty(exceptions.NotEmpty.Except(exceptions.NotNull));
            var signature = CommandSignature.Parse($"{cells[1]} {cells[3]}");
            foreach (var declared in signature.Arguments.Where(it => (cells[1], it.Name) != ("osd crush set", "prior_version")))
            {
                var argument = Assert.Single(row.Signature.Arguments, merged => merged.Name == declared.Name);
                Assert.Equal(declared.IsList, argument.IsList);
                Assert.Equal(declared.Type == ArgumentType.Float, argument.Type == ArgumentType.Float);
                var isSafeguard = cells[1] is "client evict" or "session evict";
                Assert.True(isSafeguard ? argument.IsRequired : declared.IsRequired || !argument.IsRequired);
                Assert.Empty(argument.Choices.IsEmpty ? [] : declared.Choices.Except(argument.Choices));
            }
        });
    }

    [Fact]
    public void The_effects_agree_with_the_tables_of_mgrps_daemons()
    {
        var different = CommandCatalog.Monitor.Declarations.Concat(CommandCatalog.Manager.Declarations).Where(static own =>
            CephCommandTable.Find(CephCommandTable.Cluster, own.Prefix)?.OnlyReads([]) == own.Traits.HasFlag(CommandTraits.Write));

        Assert.Empty(different);
    }

    [Theory]
    [InlineData("mds", "ops", "{}", true)]
    [InlineData("mds", "ops", """{"path": "/tmp/ops"}""", false)]
    [InlineData("osd", "heap", """{"heapcmd": "stats"}""", true)]
    [InlineData("osd", "heap", """{"heapcmd": "release"}""", false)]
    [InlineData("module", "fs quiesce", """{"query": true}""", true)]
    [InlineData("module", "fs quiesce", """{"query": true, "timeout": 1}""", false)]
    public void Some_commands_only_read_with_certain_arguments(string target, string prefix, string arguments, bool reads) =>
        Assert.Equal(reads, CephCommandTable.Find(target, prefix)!.OnlyReads(JsonNode.Parse(arguments)!.AsObject()));
}
