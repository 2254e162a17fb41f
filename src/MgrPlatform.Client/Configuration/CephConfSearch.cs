using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>Finds the ceph.conf: the given path, or else <c>CEPH_CONF</c>, or else the first file in Ceph's search path.</summary>
internal static class CephConfSearch
{
    /// <exception cref="ClientException">Files were specified explicitly, but none of them exists.</exception>
    public static CephConfFile Read(CephConfigurationSource source)
    {
        var asked = source.Path is { Length: > 0 } path ? path : source.Environment("CEPH_CONF");
        var variables = new ConfigSnapshot(ClientKeys.All, source.Name, source.Cluster);
        string[] own = source.Name.Type == EntityType.Client ? [] : ["$data_dir/config"];
        var places = string.IsNullOrWhiteSpace(asked)
            ? [.. own, "/etc/ceph/$cluster.conf", "~/.ceph/$cluster.conf", "$cluster.conf"]
            : asked.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        List<string> looked = [];
        foreach (var place in places)
        {
            var file = variables.Expand(place.StartsWith("~/", StringComparison.Ordinal) ? source.Environment("HOME") + place[1..] : place);
            looked.Add(file);
            if (File.Exists(file))
            {
                return CephConfFile.Read(file);
            }
        }

        if (Directory.Exists(asked))
        {
            throw new ClientException(Errno.NotFound, $"configuration file not found: {asked} is a directory");
        }

        // The command line alone may be sufficient, so a missing file is an error only if it was specified explicitly.
        return string.IsNullOrWhiteSpace(asked)
            ? CephConfFile.Empty
            : throw new ClientException(Errno.NotFound, $"configuration file not found: {string.Join(" or ", looked)}");
    }
}
