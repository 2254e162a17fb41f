using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.AsCeph;

/// <summary><c>ceph-mon --mkfs</c>.</summary>
internal static class CephMkfs
{
    /// <param name="installed">The installed Ceph, if any. A new cluster starts at its release, as it would with ceph-mon.</param>
    public static async Task<int> RunAsync(
        CephConfiguration configuration, MonitorDirectory directory, CephBuild? installed, CancellationToken cancellationToken)
    {
        // Rook runs this at every start of the pod.
        if (Path.Exists(directory.Store))
        {
            Console.Error.WriteLine($"{directory.Path} already contains a monitor store; nothing was changed");
            return ExitCode.Success;
        }

        var path = configuration.Get("keyring", "").Split(',', StringSplitOptions.TrimEntries).FirstOrDefault(File.Exists)
            ?? throw new CommandLineException("--mkfs requires --keyring FILE with the 'mon.' key", ExitCode.Failure);
        var keyring = await File.ReadAllTextAsync(path, cancellationToken);
        var cipher = MonitorMkfs.CipherOf(keyring);
        var now = UTime.From(DateTimeOffset.UtcNow);
        var map = configuration.Find("monmap") is { Length: > 0 } file
            ? MonitorMkfs.ReadMap(await File.ReadAllBytesAsync(file, cancellationToken), cipher, now)
            : await MapFromOptionsAsync(configuration, cipher, now, cancellationToken);
        map = map with
        {
            Fsid = configuration.Fsid ?? map.Fsid,
            MinMonRelease = (Release)Math.Clamp(installed?.Number.Major ?? 0, (int)ReleaseTraits.Oldest, (int)ReleaseTraits.NewestKnown),
            AuthAllowedCiphers = [.. MonitorMkfs.CiphersIn(keyring).Select(static type => (int)type)],
        };
        MonitorMkfs.Run(directory, new MkfsRequest(configuration.Name.Id, map, keyring));
        return ExitCode.Success;
    }

    private static async Task<MonMap> MapFromOptionsAsync(
        CephConfiguration configuration, KeyType cipher, UTime now, CancellationToken cancellationToken)
    {
        var fsid = configuration.Fsid
            ?? throw new CommandLineException("--mkfs requires --monmap FILE, or --fsid and --mon-host", ExitCode.Failure);
        var id = configuration.Name.Id;
        var names = configuration.Get("mon_initial_members", "").Split([',', ';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        var hosts = await InitialMonitors.FindHostsAsync(configuration, cancellationToken);
        var initial = InitialMonitors.Choose(id, InitialMonitors.FindOwnAddresses(configuration), hosts, names);
        if (initial.CanOnlyJoin)
        {
            Console.Error.WriteLine(
                $"mon.{id} will join the cluster in mon_host. To create a new cluster of several monitors, "
                + "list their names in mon_initial_members in the order of mon_host, or pass --monmap FILE");
        }

        var empty = MonitorMkfs.NewMap(fsid, cipher, now);
        return initial.Members.Aggregate(empty, (map, member) => MonitorMkfs.Add(map, member.Name, member.Addresses, now));
    }
}
