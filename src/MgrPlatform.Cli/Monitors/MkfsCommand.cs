using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon mkfs</c>: creates the store of a new monitor. It never changes an existing store.</summary>
internal static class MkfsCommand
{
    public static Command Create()
    {
        var id = new Option<string>("--id") { Description = "Monitor ID, for example a for mon.a", Required = true };
        var data = new Option<string>("--data") { Description = "Data directory; created if it does not exist", Required = true };
        var fsid = new Option<Guid?>("--fsid") { Description = "Cluster fsid [default: a new one]" };
        var mons = new Option<string[]>("--mon")
        {
            Description = "An initial monitor, as NAME=IP:PORT; repeat for each monitor",
            AllowMultipleArgumentsPerToken = true,
        };
        var monmap = new Option<string?>("--monmap")
        {
            Description = "A monmap from monmaptool or 'ceph mon getmap', instead of --mon", HelpName = "file",
        };
        var keyring = new Option<string>("--keyring")
        {
            Description = "Keyring with the mon. and client.admin keys, the same for all monitors; created if it does not exist",
            Required = true,
        };
        var cipher = new Option<string>("--cipher")
        {
            Description = "Cipher for new keys and service keys; use aes if any daemon or client runs Pacific or Reef",
            DefaultValueFactory = static _ => "aes256k",
        };
        cipher.AcceptOnlyFromAmong("aes", "aes256k");
        var command = new Command("mkfs", "Create the store of a new monitor") { id, data, fsid, mons, monmap, keyring, cipher };
        command.SetAction(parsed => Run(
            parsed.GetRequiredValue(id),
            parsed.GetRequiredValue(data),
            parsed.GetValue(fsid),
            parsed.GetValue(mons) ?? [],
            parsed.GetValue(monmap),
            parsed.GetRequiredValue(keyring),
            parsed.GetRequiredValue(cipher) == "aes" ? KeyType.Aes : KeyType.Aes256k,
            parsed.InvocationConfiguration.Output));
        return command;
    }

    internal static int Run(
        string id, string data, Guid? fsid, string[] mons, string? monmap, string keyringPath, KeyType cipher, TextWriter output)
    {
        var now = UTime.From(DateTimeOffset.UtcNow);
        if (mons.Length > 0 == monmap is not null)
        {
            throw new CommandLineException("specify the monitors with either --mon NAME=IP:PORT or --monmap FILE");
        }

        try
        {
            var map = monmap is null
                ? mons.Aggregate(MonitorMkfs.NewMap(Guid.NewGuid(), cipher, now), (map, mon) => Add(map, mon, now))
                : MonitorMkfs.ReadMap(File.ReadAllBytes(monmap), cipher, now);
            map = map with { Fsid = fsid ??= map.Fsid };
            if (!File.Exists(keyringPath))
            {
                Directory.CreateDirectory(
                    // /etc/ceph does not exist on a host without Ceph's packages.
                    Path.GetDirectoryName(Path.GetFullPath(keyringPath))!);
                using var file = new FileStream(keyringPath, new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                });
                file.Write(System.Text.Encoding.UTF8.GetBytes(MonitorMkfs.NewKeyring(cipher, now, RandomNumberGenerator.Fill)));
            }

            MonitorMkfs.Run(new MonitorDirectory(data), new MkfsRequest(id, map, File.ReadAllText(keyringPath)));
        }
        catch (Exception error) when (error is MonitorStoreException or IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }

        output.WriteLine($"created mon.{id} of cluster {fsid} in {data}");
        return ExitCode.Success;
    }

    private static MonMap Add(MonMap map, string mon, UTime now)
    {
        var equals = mon.IndexOf('=', StringComparison.Ordinal);
        var place = MonitorAddresses.Usual(mon[(equals + 1)..])?.ToString() ?? mon[(equals + 1)..];
        if (equals <= 0
            || !EntityAddressParser.TryParse(place, EntityAddressType.Msgr2, out EntityAddressVector? addresses)
            || addresses.Msgr2?.EndPoint is null or { Port: 0 })
        {
            throw new CommandLineException($"'{mon}' is not a valid monitor; use --mon NAME=IP:PORT");
        }

        if (addresses.Msgr2.EndPoint.Address.Equals(IPAddress.Any) || addresses.Msgr2.EndPoint.Address.Equals(IPAddress.IPv6Any))
        {
            throw new CommandLineException($"'{mon}' is not a reachable address; use the IP address of the monitor's host");
        }

        var name = mon[..equals];
        return map.Monitors.ContainsKey(name)
            ? throw new CommandLineException($"the monitor '{name}' is listed twice")
            : MonitorMkfs.Add(map, name, addresses, now);
    }
}
