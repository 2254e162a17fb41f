using MgrPlatform.CephTool.Words;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>
/// Selects the cluster that a command goes to. An option such as <c>-c</c> comes first, then the dev cluster of the working
/// directory, then <c>CEPH_CONF</c> and Ceph's default paths. When the program is started as <c>ceph</c>, it ignores the working
/// directory.
/// </summary>
internal static class ClusterChoice
{
    private const string SystemConf = "/etc/ceph/ceph.conf";

    /// <returns>
    /// The connection options if the cluster is reached through its monitors, which includes a running dev cluster with a
    /// ceph.conf. Null if the command goes to an admin socket.
    /// </returns>
    public static ConnectionArguments? Find(CephArguments arguments)
    {
        if (arguments.AdminSocket is not null)
        {
            return null;
        }

        var connection = arguments.Connection;
        if (arguments.Directory is null && (connection.NamesMonitors || ProgramName.IsCephs))
        {
            return connection;
        }

        if (FindDirectory(arguments) is { } directory && ClusterFile.TryRead(directory) is { Conf: { } conf } file && file.IsRunning())
        {
            return connection.ForDevCluster(conf);
        }

        if (arguments.Directory is not null)
        {
            return null;
        }

        return connection.NamesCluster || (!HasDevCluster(Environment.CurrentDirectory) && HasConfiguration()) ? connection : null;
    }

    private static ClusterDirectory? FindDirectory(CephArguments arguments) => arguments.Directory is { } named
        ? new ClusterDirectory(Path.GetFullPath(named))
        : ClusterDirectory.Find(Environment.CurrentDirectory);

    private static bool HasDevCluster(string workingDirectory) =>
        ClusterDirectory.Find(workingDirectory) is { } directory && File.Exists(directory.FindAdminSocket());

    private static bool HasConfiguration() =>
        Environment.GetEnvironmentVariable("CEPH_CONF") is { Length: > 0 }
        || Environment.GetEnvironmentVariable("CEPH_ARGS") is { Length: > 0 }
        || File.Exists(SystemConf);
}
