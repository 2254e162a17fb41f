using MgrPlatform.CephTool.Words;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>
/// Builds a client's configuration source. The command line overrides <c>CEPH_ARGS</c> and <c>CEPH_CONF</c>, which override
/// Ceph's default paths.
/// </summary>
internal static class ClusterConfiguration
{
    /// <exception cref="CommandLineException">The client name is not a valid entity name.</exception>
    public static CephConfigurationSource Source(ConnectionArguments arguments)
    {
        var name = arguments.Name ?? "client.admin";
        if (!EntityName.TryParse(name, out var entity))
        {
            throw new CommandLineException($"ceph: '{name}' is not an entity name such as client.admin", ExitCode.Failure);
        }

        var cluster = arguments.Cluster ?? CephCommandLine.ClusterOf(arguments.Conf) ?? CephConfigurationSource.DefaultCluster;
        var keyrings = EntityKeySearch.ToolKeyrings(entity.Type);
        if (arguments.Cluster is null && cluster != CephConfigurationSource.DefaultCluster)
        {
            // "-c copy.conf" implies the cluster name "copy", but the file often describes the default cluster. Unlike Ceph's
            // CLI, also search that cluster's keyrings.
            var usual = keyrings.Replace("$cluster", CephConfigurationSource.DefaultCluster, StringComparison.Ordinal);
            keyrings = string.Join(',', keyrings.Split(',').Union(usual.Split(',')));
        }

        var defaults = new Dictionary<string, string>(arguments.Defaults);
        defaults.TryAdd("keyring", keyrings);
        return new CephConfigurationSource
        {
            Name = entity,
            Path = arguments.Conf,
            Cluster = cluster,
            Overrides = arguments.Overrides,
            Defaults = defaults,

            // The arguments include CEPH_ARGS already.
            Environment = static variable => variable == CephCommandLine.Variable ? null : Environment.GetEnvironmentVariable(variable),
        };
    }
}
