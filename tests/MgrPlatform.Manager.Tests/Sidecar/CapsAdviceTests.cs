using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class CapsAdviceTests
{
    [Theory]
    [InlineData("client.sidecar", true)]
    [InlineData("client.admin", false)]
    public void The_advice_never_replaces_the_capabilities_of_the_administrator(string entity, bool hasCommand)
    {
        var advice = CapsAdvice.For(entity, new Plugin("m", "/m", Manifest: null, Problem: null, Stamp: 0), daemonType: null);

        Assert.Equal(hasCommand, advice.Contains("ceph auth caps", StringComparison.Ordinal));
    }
}
