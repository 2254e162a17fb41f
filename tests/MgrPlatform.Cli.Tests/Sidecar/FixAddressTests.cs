using MgrPlatform.Cli.Tests.Apply;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Sidecar;

[Trait("tier", "slow")]
[Trait("matrix", "full")]
[Collection(TestCollections.DevClusters)]
public sealed class FixAddressTests
{
    private const string Code = """
        from mgr_module import CLIReadCommand, MgrModule
        from mgrp import Finding, Findings, Table
        FIX = "ceph config set mgr mgr/balancer/mode upmap &&\nceph mgr module enable checkup &&\nceph advise"
        class Module(MgrModule):
            @CLIReadCommand("advise")
            def advise(self):
                return Findings([Finding("warning", "Something is wrong.", fix=FIX)])
            @CLIReadCommand("tabulate")
            def tabulate(self):
                return Table(["fix"], [[FIX]])
        """;

    [Fact]
    public async Task A_sidecar_addresses_a_fix_for_people_and_leaves_its_JSON_alone()
    {
        await using var site = new ApplySite();
        site.Pack("adviser", "1", template: Code);
        await site.StartAsync(isSidecar: true);
        await site.CephAsync("module install -i adviser-1.mgrp");
        var sidecar = $"mgrp ceph --dir {site.Host}";
        var token = TestContext.Current.CancellationToken;
        await using var connection = await HostConnection.OpenAsync(["--dir", site.Host], Eventually.Limit, token);

        foreach (var (prefix, format) in new[] { ("advise", "plain"), ("advise", "table-json"), ("tabulate", "table-json") })
        {
            var reply = await connection.SendAsync(new() { ["prefix"] = prefix, ["format"] = format }, default, token);
            Assert.Matches($"(?s)ceph config set .*{sidecar} mgr module enable .*{sidecar} advise", reply.OutputText);
        }

        Assert.DoesNotContain(sidecar, await site.CephAsync("advise -f json"), StringComparison.Ordinal);
    }
}
