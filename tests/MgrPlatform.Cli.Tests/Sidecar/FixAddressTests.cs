using MgrPlatform.Cli.Tests.Apply;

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

        foreach (var command in (string[])["advise", "advise -f table-json", "tabulate -f table-json"])
        {
            Assert.Matches($"(?s)ceph config set .*{sidecar} mgr module enable .*{sidecar} advise", await site.CephAsync(command));
        }

        Assert.DoesNotContain(sidecar, await site.CephAsync("advise -f json"), StringComparison.Ordinal);
    }
}
