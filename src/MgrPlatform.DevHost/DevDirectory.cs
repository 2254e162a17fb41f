using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevHost;

/// <summary>
/// The files of a dev cluster. Its ceph.conf permanently defines the fsid and the monitors' addresses. Any other missing file is created at
/// the next start, so an interrupted start does no harm.
/// </summary>
public sealed class DevDirectory(string path)
{
    // Below the ephemeral port range, so that the ports are still free after a restart.
    private const int FirstPort = 21000;
    private const int PortCount = 4000;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public string FullPath => path;

    public string Conf => Path.Combine(path, "ceph.conf");

    /// <summary>What a client needs, 0600.</summary>
    public string AdminKeyring => Path.Combine(path, "ceph.client.admin.keyring");

    /// <summary>The <c>mon.</c> key, and the key of client.admin for new monitor stores. Mode 0600.</summary>
    public string MonitorsKeyring => Path.Combine(path, "ceph.mon.keyring");

    public string Daemon(string name) => Path.Combine(path, name);

    public string AdminSocket(string name) => Path.Combine(path, $"{name}.asok");

    public string LogFile(string name) => Path.Combine(path, $"{name}.log");

    public MonitorDirectory Monitor(string name) => new(Daemon($"mon.{name}"));

    /// <summary>Creates the missing files. Returns the monitors' names, and whether the cluster already existed.</summary>
    /// <param name="asked">The number of monitors; null for the existing number, or one in a new cluster.</param>
    /// <param name="replica">What a new cluster starts with; null for an empty one.</param>
    /// <exception cref="CommandLineException">The cluster has a different number of monitors, or its files are unusable.</exception>
    public (IReadOnlyList<string> Monitors, bool IsKept) Prepare(int? asked, ClusterSnapshot? replica = null)
    {
        var isKept = File.Exists(Conf);
        if (!isKept)
        {
            RefuseStores();
            WriteAtomically(Conf, ConfText(replica?.OsdMap.Client.Fsid ?? Guid.NewGuid(), FindPorts(asked ?? 1, path), asked ?? 1));
        }

        var configuration = Load(new EntityName(EntityType.Client, "admin"));
        var addresses = configuration.Get("mon_host", "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var count = addresses.Length;
        if (count == 0 || (asked is not null && asked != count))
        {
            throw new CommandLineException(
                count == 0
                    ? $"mon_host in {Conf} lists no monitor address; restore it, or use another --dir"
                    : $"the cluster in {path} was created with --mons {count}; omit --mons, or use another --dir",
                ExitCode.Failure);
        }

        // Every Ceph release can read AES keys. The newer cipher does not work with Pacific or Reef.
        var now = UTime.From(DateTimeOffset.UtcNow);
        if (!File.Exists(MonitorsKeyring))
        {
            RefuseStores();
            WriteAtomically(MonitorsKeyring, MonitorMkfs.NewKeyring(KeyType.Aes, now, RandomNumberGenerator.Fill));
        }

        if (!File.Exists(AdminKeyring))
        {
            var keys = File.ReadAllText(MonitorsKeyring);
            WriteAtomically(AdminKeyring, keys[keys.IndexOf("[client.admin]", StringComparison.Ordinal)..]);
        }

        var map = MonitorMkfs.NewMap(
            configuration.Fsid ?? throw new CommandLineException($"{Conf} has no fsid; use another --dir", ExitCode.Failure),
            KeyType.Aes, now);
        string[] names = [.. Enumerable.Range(0, count).Select(static i => ((char)('a' + i)).ToString())];
        foreach (var (name, text) in names.Zip(addresses))
        {
            map = EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? address)
                ? MonitorMkfs.Add(map, name, address, now)
                : throw new CommandLineException($"mon_host in {Conf} has no address in '{text}'", ExitCode.Failure);
        }

        foreach (var name in names.Where(name => !File.Exists(Monitor(name).Store)))
        {
            CreateStore(new MkfsRequest(name, map, File.ReadAllText(MonitorsKeyring)), replica);
        }

        return (names, isKept);
    }

    public CephConfiguration Load(EntityName name) => CephConfiguration.Load(new CephConfigurationSource { Name = name, Path = Conf });

    /// <summary>The key of a daemon, in its own folder.</summary>
    public void WriteDaemonKey(string name, string keyring) => WriteAtomically(Path.Combine(MakeDaemon(name), "keyring"), keyring);

    /// <returns>The new key, else the one that was kept; null when there is neither.</returns>
    public string? KeepConsoleKey(string? made)
    {
        var file = Path.Combine(path, "console.key");
        if (made is not null)
        {
            WriteAtomically(file, made + "\n");
        }

        return File.Exists(file) ? File.ReadAllText(file).Trim() : null;
    }

    public bool HasDaemonKey(string name) => File.Exists(Path.Combine(Daemon(name), "keyring"));

    /// <summary>Returns and stores the number of OSDs: the requested one, else that of the last run, else the default.</summary>
    public int CountOsds(int? asked, int otherwise)
    {
        var file = Path.Combine(path, "osds");
        var kept = File.Exists(file)
            && int.TryParse(File.ReadAllText(file).TrimEnd(), NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            ? last
            : otherwise;
        var count = asked ?? kept;
        WriteAtomically(file, string.Create(CultureInfo.InvariantCulture, $"{count}\n"));
        return count;
    }

    /// <summary>The UUID of an OSD, which is generated and stored on first use.</summary>
    public Guid OsdUuid(int osd)
    {
        var file = Path.Combine(MakeDaemon($"osd.{osd}"), "fsid");
        if (!File.Exists(file) || !Guid.TryParse(File.ReadAllText(file), out var uuid))
        {
            uuid = Guid.NewGuid();
            WriteAtomically(file, $"{uuid}\n");
        }

        return uuid;
    }

    /// <summary>Stores the UUID that the OSD map already has for an OSD, in place of any earlier one.</summary>
    public void KeepOsdUuid(int osd, Guid uuid) => WriteAtomically(Path.Combine(MakeDaemon($"osd.{osd}"), "fsid"), $"{uuid}\n");

    private string MakeDaemon(string name) => Directory.CreateDirectory(Daemon(name), OwnerOnly | UnixFileMode.UserExecute).FullName;

    /// <summary>Replaces a file in one step. Only its owner can read it.</summary>
    public static void WriteAtomically(string file, string text) =>
        WriteAtomically(file, stream => stream.Write(Encoding.UTF8.GetBytes(text)));

    /// <inheritdoc cref="WriteAtomically(string, string)"/>
    public static void WriteAtomically(string file, Action<Stream> write)
    {
        var fresh = file + ".new";
        File.Delete(fresh);
        using (var stream = new FileStream(
            fresh, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly }))
        {
            write(stream);
            stream.Flush(flushToDisk: true);
        }

        File.Move(fresh, file, overwrite: true);
    }

    private void CreateStore(MkfsRequest request, ClusterSnapshot? replica)
    {
        if (replica is null)
        {
            MonitorMkfs.Run(Monitor(request.Name), request);
            return;
        }

        // Documents and tables then have the fields of the source cluster's release.
        var release = (Release)Math.Max((int)request.Map.MinMonRelease, (int)replica.OsdMap.Daemons.RequireOsdRelease);
        var map = request.Map with { MinMonRelease = release };
        PopulatedMkfs.Run(Monitor(request.Name), request with { Map = map }, ReplicaFiles.ContentsOf(replica));
    }

    /// <summary>
    /// The search starts at a hash of the directory, so that a cluster rarely takes the ports of another one that is stopped.
    /// </summary>
    private static int FindPorts(int count, string folder)
    {
        var blocks = PortCount / count;
        var begin = (int)(BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(folder))) % blocks);
        for (var block = 0; block < blocks; block++)
        {
            var first = FirstPort + ((begin + block) % blocks * count);
            if (Enumerable.Range(first, count).All(IsFree))
            {
                return first;
            }
        }

        throw new CommandLineException(
            $"cannot find {count} consecutive free ports between {FirstPort} and {FirstPort + PortCount}", ExitCode.Failure);
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>New keys would not match the existing stores, and every client would fail to authenticate.</summary>
    private void RefuseStores()
    {
        if (File.Exists(Monitor("a").Store))
        {
            throw new CommandLineException(
                $"{path} has monitor stores but no ceph.conf or keyring; restore them, or use another --dir", ExitCode.Failure);
        }
    }

    /// <summary>Debian's Ceph 16.2 aborts at a non-ASCII character outside quotes. # and ; start a comment even inside them.</summary>
    private static string Quote(string value)
    {
        var escaped = string.Concat(value.Select(static letter => letter is '#' or ';' or '"' or '\\' ? $"\\{letter}" : $"{letter}"));
        return escaped == value && Ascii.IsValid(value) ? value : $"\"{escaped}\"";
    }

    private string ConfText(Guid fsid, int firstPort, int count) => string.Create(CultureInfo.InvariantCulture, $"""
        [global]
        fsid = {fsid}
        mon_host = {string.Join(' ', Enumerable.Range(firstPort, count).Select(static port => $"v2:127.0.0.1:{port}"))}
        keyring = {Quote(AdminKeyring)}
        auth_cluster_required = cephx
        auth_service_required = cephx
        auth_client_required = cephx
        public_addr = 127.0.0.1
        admin_socket = {Quote($"{path}/$name.asok")}
        [mgr]
        keyring = {Quote($"{path}/$name/keyring")}
        [osd]
        keyring = {Quote($"{path}/$name/keyring")}
        [mds]
        keyring = {Quote($"{path}/$name/keyring")}

        """);
}
