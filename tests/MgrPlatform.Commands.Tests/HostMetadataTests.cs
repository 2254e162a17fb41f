using MgrPlatform.Linux;

namespace MgrPlatform.Commands.Tests;

public sealed class HostMetadataTests
{
    [Theory]
    [InlineData("", "hostname=box.example.org")]
    [InlineData("NODE_NAME=node", "hostname=box.example.org")]
    [InlineData("CONTAINER_IMAGE=ceph:20", "container_image=ceph:20 hostname=box.example.org")]
    [InlineData(
        "POD_NAME=pod POD_NAMESPACE=rook NODE_NAME=node.example.org",
        "container_hostname=box.example.org hostname=node.example.org pod_name=pod pod_namespace=rook")]
    public void A_container_reports_its_node_as_the_host(string variables, string expected)
    {
        var environment = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static pair => pair.Split('=')).ToDictionary(static pair => pair[0], static pair => pair[1]);

        var metadata = HostMetadata.Read("box.example.org", environment.GetValueOrDefault);

        var names = metadata.Where(static pair => pair.Key.Split('_')[0] is "hostname" or "container" or "pod");
        Assert.Equal(expected, string.Join(' ', names.Select(static pair => $"{pair.Key}={pair.Value}")));
    }

    [Theory]
    [InlineData("ceph version 18.2.1-229.el9cp (ef65) reef (stable)", "18.2.1 18.2.1-229.el9cp reef stable")]
    [InlineData("ceph version 20.2.4 (7f79) tentacle (stable - RelWithDebInfo)", "20.2.4 20.2.4 tentacle stable")]
    [InlineData("ceph version 16.2.15 (MgrPlatform 0.2.0) pacific (stable)", "16.2.15 16.2.15 pacific stable")]
    [InlineData("ceph version Development (no_version) squid (dev)", null)]
    public void A_version_is_read_in_each_form_that_daemons_print(string text, string? expected) => Assert.Equal(
        expected,
        CephBuild.Parse(text) is { } build ? $"{build.Number} {build.ShortVersion} {build.ReleaseName} {build.ReleaseType}" : null);
}
