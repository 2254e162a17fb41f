using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class TypedDocumentTests
{
    [Fact]
    public async Task A_module_reads_typed_documents_of_a_real_cluster()
    {
        var ct = TestContext.Current.CancellationToken;
        var snapshot = UnpackedSnapshot.Read(RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot"));
        await using var test = await FakeModuleHost.StartAsync<Empty>();
        Array.ForEach(["osd_map", "df", "health"], name => test.SetDocument(name, snapshot.Document(name).ToJsonString()));
        var host = test.Module.Host;

        var map = await host.GetAsync<OsdMapDocument>(ct);
        var df = await host.GetAsync<DfDocument>(ct);

        Assert.NotEmpty(map.Pools);
        Assert.Equal(map.Pools.Select(pool => pool.PoolName).Order(), df.Pools.Select(pool => pool.Name).Order());
        Assert.Equal((string?)snapshot.Document("osd_map")["fsid"], map.Fsid);
        Assert.StartsWith("HEALTH_", (await host.GetAsync<HealthDocument>(ct)).ReadReport().Status, StringComparison.Ordinal);
        Assert.Throws<NotSupportedException>(((IList<Pool>)map.Pools).Clear);
        Assert.Same(map, await host.GetAsync<OsdMapDocument>(ct));

        test.SetDocument("osd_map", """{"epoch": 999999}""");
        Assert.Equal(999999, (await host.GetAsync<OsdMapDocument>(ct)).Epoch);
    }

    private sealed class Empty : MgrModule;
}
