using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Commands.Tests;

/// <summary>mgrp parses a line as Ceph's CLI does, except for the <see cref="DocumentedDifferences"/>.</summary>
public sealed class CephCliBindingTests
{
    private static readonly CommandTable AllTypes = CommandTable.Empty.With("test",
    [
        new("t string name=a,type=CephString name=b,type=CephString,goodchars=[A-Za-z0-9-_.],req=false", "s", "r"),
        new("t int name=a,type=CephInt,range=0|10 name=b,type=CephInt,range=-5,req=false", "i", "r"),
        new("t float name=a,type=CephFloat,range=0.0|1.0 name=b,type=CephFloat,req=false", "f", "r"),
        new("t bool name=a_b,type=CephBool name=c,type=CephBool,req=false", "b", "r"),
        new(
            "t choices name=a,type=CephChoices,strings=one|two|three name=sure,type=CephChoices,strings=--yes-i-really-mean-it,req=false",
            "c", "rw"),
        new("t uuid name=a,type=CephUUID name=b,type=CephUUID,req=false", "u", "r"),
        new("t name name=a,type=CephName name=b,type=CephOsdName,req=false", "n", "r"),
        new("t osds name=ids,type=CephOsdName,n=N", "o", "r"),
        new("t pgs name=ids,type=CephPgid,n=N name=why,type=CephString,req=false", "p", "r"),
        new("t pool name=pool,type=CephPoolname name=object,type=CephObjectname", "p", "r"),
        new("t address name=a,type=CephIPAddr name=b,type=CephEntityAddr,req=false", "a", "r"),
        new("t file name=a,type=CephFilepath", "f", "r"),
        new("t list name=a,type=CephString,n=N name=b,type=CephInt,req=false", "l", "r"),
        new("t options name=a,type=CephString,req=false name=b,type=CephInt,req=false name=c,type=CephString,req=false", "o", "r"),
        new("t format name=a,type=CephString,req=false name=format,type=CephChoices,strings=plain|json,req=false", "f", "r"),
        new("t", "shorter", "r"),
        new("t options more name=a,type=CephString", "longer", "r"),
    ]).Table;

    private static readonly string[] ByHand =
    [
        "t", "t string", "t string x", "t string x y", "t string x y z", "t string x b$d", "t string --a x --b y", "t string --b y x",
        "t string --b y x z", "t string --a=x --b=y", "t string --a= x", "t string --a", "t string a --b", "t int 5", "t int 0x5",
        "t int 11", "t int -1", "t int 5 -5", "t int 5 -6", "t int 010", "t int 0b11", "t int 0o7", "t int 1_0", "t int _1", "t int +3",
        "t int --a 3 -b", "t int 00", "t float 1", "t float 0.5 1e3", "t float 2", "t float .5", "t float 5. ", "t float 1 x",
        "t float 1e-3", "t bool true", "t bool --a-b", "t bool --a_b", "t bool --a-b --c", "t bool --a-b=false", "t bool FALSE 1",
        "t bool yes", "t bool true --c=maybe", "t choices one", "t choices on", "t choices four", "t choices one --yes-i-really-mean-it",
        "t choices --yes-i-really-mean-it one", "t choices one --sure --yes-i-really-mean-it", "t choices one --force",
        "t uuid 12345678123456781234567812345678", "t uuid {12345678-1234-5678-1234-567812345678}",
        "t uuid urn:uuid:12345678-1234-5678-1234-567812345678", "t uuid x", "t name osd.1", "t name osd.x", "t name osd.*", "t name mon",
        "t name mgr", "t name mds", "t name foo.1", "t name client.a.b 3", "t name * *", "t name mon.a osd.7", "t name mon.a mds.7",
        "t name mon.a -1", "t osds 1 2 osd.3", "t osds 1,2,3", "t osds 1 x", "t osds", "t osds --ids 1 2", "t osds --ids 1,2 3",
        "t pgs 1.0 2.1f", "t pgs 1.0 x", "t pgs 1", "t pgs 1.0 because it", "t pool a b", "t pool a", "t address 10.0.0.1",
        "t address 10.0.0.1:80", "t address 10.0.0.1:70000", "t address 10.0.0", "t address fe80::1", "t address 10.0.0.1:1 10.0.0.1:0/9",
        "t address 1.2.3.4 1.2.3.4/x", "t address 1.2.3.4 1.2.3.4:6/7", "t file /tmp/x", "t file relative", "t file /nosuchfolder/x",
        "t list a b c", "t list a b 5", "t list a --b 5 c", "t list --a x,y", "t list --a x --a y z", "t options 5", "t options x 5 y",
        "t options x y z", "t options more", "t options more x", "t options --b 5", "t options --b x", "t options --c z x",
        "t options --nosuch", "t options --nosuch=5", "t option", "t opt x", "tt", "x", "t format --format json", "t format json",
        "t format x json", "injectargs --x", "T string x", "t  x", "t string -- x", "t string -x",
        "t address 010.0.0.1", "t address 0x1.2.3.4", "t address fe80::1%1", "t address [::1]", "t address v1:10.0.0.1", "t string Zoë",
    ];

    [Fact]
    [Trait("tier", "slow")]
    public async Task Every_type_binds_as_in_the_ceph_CLI()
    {
        var random = new WordCases(seed: 2026);
        var cases = ByHand.Select(words => words.Split(' '))
            .Concat(AllTypes.Entries.SelectMany(entry => Enumerable.Range(0, 8).SelectMany(_ => random.For(entry))));
        var library = CephCli.RequireLibrary(CephRelease.Pacific);

        AssertNone(await CompareAsync(AllTypes, CommandDescriptions.ToJson(AllTypes), [.. cases], library));
    }

    [Theory]
    [Trait("tier", "gate")]
    [InlineData(CephRelease.Pacific, "16.2.15")]
    [InlineData(CephRelease.Tentacle, "20.2.4")]
    public async Task Every_command_of_a_release_binds_as_in_its_CLI(CephRelease release, string version)
    {
        var library = CephCli.RequireLibrary(release);
        var random = new WordCases(int.Parse(Environment.GetEnvironmentVariable("MGRP_SEED") ?? "16", CultureInfo.InvariantCulture));
        var targets = File.ReadLines(RepositoryFolder.File($"tests/assets/ceph-commands/{version}.tsv"))
            .Select(static line => line.Split('\t'))
            .GroupBy(static row => row[0] == "module" ? "cluster" : row[0], static row => $"{row[1]} {(row[3] == "-" ? "" : row[3])}");
        List<string> differences = [];
        foreach (var target in targets)
        {
            // Each CLI gets the descriptions that a monitor writes for the features that it advertises.
            var declared = target.Distinct().Select(static signature => new CommandDeclaration(signature, "", "rw")).ToList();
            JsonElement Describe(bool withPositional) => JsonElement.Parse(
                JsonBytes.Write(json => CommandDescriptions.WriteVerbatim(json, declared, isFull: true, withPositional)).Span);
            var theirs = JsonObject.Create(Describe(release != CephRelease.Pacific))!;
            var (table, refusals) = CommandDescriptions.FromJson(Describe(Features.Client.HasFlag(Features.ServerQuincy)));
            Assert.Empty(refusals);

            var lines = table.Entries.SelectMany(entry => random.Systematic(entry.Signature).Concat(random.For(entry)));
            differences.AddRange(await CompareAsync(table, theirs, [.. lines], library));
        }

        AssertNone(differences);
    }

    [Theory]
    [InlineData("mon", 584)]
    [InlineData("mgr", 286)]
    public void Every_description_of_a_real_daemon_is_understood(string daemon, int count)
    {
        var change = CommandDescriptions.FromJson(Descriptions(daemon));

        Assert.Empty(change.Refusals);
        Assert.Equal(count, change.Table.Entries.Length);
    }

    [Theory]
    [InlineData("mon")]
    [InlineData("mgr")]
    public void Every_real_declaration_survives_being_written_and_read(string daemon)
    {
        Assert.All(Real(daemon).Entries, entry =>
            Assert.Equal(entry.Declaration.Signature, CommandSignature.Parse(entry.Declaration.Signature).Declaration));
    }

    private static void AssertNone(List<string> differences) =>
        Assert.True(differences.Count == 0, $"{differences.Count} lines differ:\n{string.Join('\n', differences.Take(60))}");

    private static async Task<List<string>> CompareAsync(CommandTable table, JsonObject descriptions, List<string[]> cases, string library)
    {
        var reply = await CephCli.BindAsync(descriptions, cases, library);

        Assert.Equal(table.Entries.Length, (int)reply["count"]!);
        var byFirstWord = table.Entries.GroupBy(static entry => entry.Signature.Words[0])
            .ToDictionary(static group => group.Key, static group => new CommandTable(group));
        List<string> differences = [];
        var bound = 0;
        foreach (var (words, theirs) in cases.Zip(reply["answers"]!.AsArray()))
        {
            // Like 'mgrp ceph', look among the commands with the same first word.
            var ours = ArgumentBinder.Bind(byFirstWord.GetValueOrDefault(words.FirstOrDefault(""), table), words);
            bound += ours.IsBound ? 1 : 0;
            if (!JsonNode.DeepEquals(theirs!["map"], ours.Command) && !DocumentedDifferences.Explain(words, theirs["map"], ours))
            {
                differences.Add(
                    $"{string.Join(' ', words)}\n  Ceph: {theirs["map"]?.ToJsonString()} {$"{theirs["said"]}".Split('\n')[0]}"
                    + $"{theirs["crash"]}\n  mgrp: {ours.Command?.ToJsonString()} {ours.Error.Split("; usage")[0]}");
            }
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{table.Entries.Length} commands, {cases.Count} lines, {bound} accepted");
        Assert.InRange(bound, cases.Count / 10, cases.Count * 9 / 10);
        return differences;
    }

    private static CommandTable Real(string daemon) => CommandDescriptions.FromJson(Descriptions(daemon)).Table;

    private static JsonElement Descriptions(string daemon, [CallerFilePath] string here = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(here)!, $"../assets/ceph-16.2.15/{daemon}-command-descriptions.json");
        using var document = JsonDocument.Parse(File.ReadAllBytes(path));
        return document.RootElement.Clone();
    }
}
