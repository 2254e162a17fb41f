using System.Text.Json.Nodes;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Manager.State;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class OutageDigestTests
{
    [Theory]
    [InlineData(null, "the sidecar has had no contact with a monitor quorum for 30 s")]
    [InlineData("authentication failed", "the monitors refuse the sidecar: authentication failed")]
    public void The_alert_of_a_sidecar_without_monitors_names_the_sidecar_and_the_cause(string? refusal, string summary)
    {
        var view = new ClusterView(new ConfigSnapshot(ManagerKeys.All), TimeProvider.System);

        var digest = OutageDigest.Create(view.State, TimeSpan.FromSeconds(30), "the sidecar", refusal);

        Assert.Equal(summary, $"{JsonNode.Parse(digest.Health)!["checks"]![OutageDigest.Code]!["summary"]!["message"]}");
    }
}
