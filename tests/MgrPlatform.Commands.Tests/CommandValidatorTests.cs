using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Commands.Tests;

public sealed class CommandValidatorTests
{
    [Fact]
    [Trait("tier", "slow")]
    public async Task Generated_commands_get_the_verdict_of_Cephs_CLI_except_for_the_listed_differences()
    {
        CephCli.Require();
        var listed = File.ReadLines(Asset("differences.tsv")).Skip(1).Select(static line => line[..line.LastIndexOf('\t')]).ToList();
        JsonNode[] cases = [.. await GenerateAsync("16.2.15"), .. await GenerateAsync("20.2.4")];

        SortedSet<string> differences = new(StringComparer.Ordinal);
        foreach (var generated in cases)
        {
            var command = generated["command"]!.AsObject();
            var isAccepted = Validate($"{generated["target"]}", command, out var error) is not null;
            Assert.True(isAccepted || error.Contains($"'{generated["argument"]}'", StringComparison.Ordinal), error);
            if (isAccepted != (bool)generated["accepted"]!)
            {
                differences.Add($"{command["prefix"]}\t{generated["argument"]}\t{generated["kind"]}\t{(isAccepted ? "sends" : "refuses")}");
            }
        }

        Assert.True(differences.IsSubsetOf(listed), $"Of {cases.Length}, not listed:\n{string.Join('\n', differences.Except(listed))}");
        Assert.Empty(listed.Except(differences));
    }

    [Theory]
    [InlineData("""{"prefix":"osd set-nearfull-ratio","ratio":85}""", false)]
    [InlineData("""{"prefix":"osd set-full-ratio","ratio":"-0.05"}""", false)]
    [InlineData("""{"prefix":"osd reweight","id":0,"weight":1.1}""", false)]
    [InlineData("""{"prefix":"osd pool create","pool":"a","pg_num":-1}""", false)]
    [InlineData("""{"prefix":"osd reweight","id":0,"weight":1}""", true)]
    public void A_number_outside_its_range_is_refused(string json, bool isSent)
    {
        var command = JsonNode.Parse(json)!.AsObject();
        var row = CephCommandTable.Find(CephCommandTable.Cluster, $"{command["prefix"]}")!;

        Assert.Equal(isSent, new CommandValidator(row.Signature.Arguments, row.Exceptions).Validate(command, false, out _) is not null);
    }

    [Theory]
    [InlineData(ArgumentChecks.All)]
    [InlineData(ArgumentChecks.Values)]
    public void An_empty_list_cannot_erase_the_capabilities_of_a_key(ArgumentChecks checks)
    {
        var row = CephCommandTable.Find(CephCommandTable.Cluster, "auth caps")!;
        var validator = new CommandValidator(row.Signature.Arguments, row.Exceptions) { Checks = checks };
        var command = new JsonObject { ["prefix"] = "auth caps", ["entity"] = "client.a", ["caps"] = new JsonArray() };

        Assert.Null(validator.Validate(command, false, out var error));
        Assert.Contains("at least one element", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"prefix":"config rm","who":"mgr","key":"mgr/cephadm/registry_url"}""", true)]
    [InlineData("""{"prefix":"osd blocklist","blacklistop":"add","addr":"10.0.0.1:0/500"}""", true)]
    [InlineData("""{"prefix":"auth caps","entity":"client.nfs","caps":[]}""", true)]
    [InlineData("""{"prefix":"osd pool set","pool":"a","var":"of_a_later_release","val":"1"}""", true)]
    [InlineData("""{"prefix":"osd reweight","id":0}""", false)]
    [InlineData("""{"prefix":"osd reweight","id":0,"weight":null}""", false)]
    public void A_module_of_ceph_mgr_may_send_an_invalid_value_but_not_omit_one(string json, bool isSent)
    {
        var command = JsonNode.Parse(json)!.AsObject();

        Assert.Null(Validate(CephCommandTable.Cluster, command, out _));
        Assert.Equal(isSent ? json : null, Validate(CephCommandTable.Cluster, command, out _, isLenient: true)?.ToJsonString());
    }

    [Theory]
    [InlineData("""{"prefix":"config-key set","key":"a","val":null}""", true)]
    [InlineData("""{"prefix":"osd crush set","prior_version":3}""", true)]
    [InlineData("""{"prefix":"osd crush set","id":3}""", false)]
    public void Input_replaces_the_arguments_of_some_commands(string json, bool isSent)
    {
        var command = JsonNode.Parse(json)!.AsObject();

        Assert.Null(Validate(CephCommandTable.Cluster, command, out _));
        Assert.Equal(isSent, Validate(CephCommandTable.Cluster, command, out _, hasInput: true) is not null);
    }

    private static JsonObject? Validate(string target, JsonObject command, out string error, bool isLenient = false, bool hasInput = false)
    {
        var row = CephCommandTable.Find(target, $"{command["prefix"]}")!;
        var checks = isLenient ? ArgumentChecks.Presence : ArgumentChecks.All;
        var validator = new CommandValidator(row.Signature.Arguments, row.Exceptions) { Checks = checks };
        return validator.Validate(command, hasInput, out error);
    }

    private static string Asset(string name) => RepositoryFolder.File($"tests/assets/ceph-commands/{name}");

    private static async Task<IEnumerable<JsonNode>> GenerateAsync(string release)
    {
        var seed = Environment.GetEnvironmentVariable("MGRP_SEED") ?? "1";
        var start = new ProcessStartInfo("/usr/bin/python3", ["-B", Asset("cases.py"), release, seed]);
        var run = await ToolRun.RunAsync(start, TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonNode.Parse(line)!);
    }
}
