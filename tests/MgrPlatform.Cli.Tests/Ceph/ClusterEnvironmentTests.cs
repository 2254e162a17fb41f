using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client.Configuration;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ClusterEnvironmentTests : IDisposable
{
    private readonly string _conf = Path.GetTempFileName();

    public void Dispose() => File.Delete(_conf);

    [Theory]
    [InlineData("", null, null)]
    [InlineData("--id reader -k reader.keyring", null, null)]
    [InlineData("", "-c other.conf --id ops", "--id ops")]
    [InlineData("-m 127.0.0.2;127.0.0.3", "--mon-host=127.0.0.9 --keyring k", "--keyring k -m 127.0.0.2,127.0.0.3")]
    [InlineData("--cluster east", "--cluster west", "--cluster east")]
    public void A_child_gets_the_cluster_of_the_command_line_but_not_its_key(string options, string? inherited, string? expected)
    {
        File.WriteAllText(_conf, "[global]\nmon_host = 127.0.0.1\n");
        string[] args = ["-c", _conf, .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var connection = CephArguments.Parse(args, inherited).Connection;
        Dictionary<string, string?> environment = new() { ["CEPH_CONF"] = "other.conf", ["CEPH_ARGS"] = inherited };

        ClusterEnvironment.Apply(environment, CephConfiguration.Load(ClusterConfiguration.Source(connection)), connection);

        Assert.Equal((_conf, expected), (environment["CEPH_CONF"], environment.GetValueOrDefault("CEPH_ARGS")));
    }
}
