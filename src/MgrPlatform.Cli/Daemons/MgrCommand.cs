using System.CommandLine;
using System.Runtime.InteropServices;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Logging;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Daemons;

/// <summary><c>mgrp mgr run</c>: runs a manager of an mgrp or Ceph cluster in the foreground until SIGTERM.</summary>
internal static class MgrCommand
{
    public static Command Create()
    {
        var id =
            new Option<string>("--id", "-i") { Description = "Manager ID, for example y for mgr.y", HelpName = "name", Required = true };
        var conf = new Option<string?>("--conf", "-c")
        {
            Description = "Path of ceph.conf [default: Ceph's search path]",
            HelpName = "file",
        };
        var keyring = new Option<string?>("--keyring", "-k")
        {
            Description = "Keyring with the manager's key [default: the keyring option]",
            HelpName = "file",
        };
        var pluginPaths = new Option<string[]>("--plugin-path")
        {
            Description = "A plugin, or a directory of plugins, searched before the bundled ones; can be repeated",
            HelpName = "path",
            DefaultValueFactory = static _ => [],
        };
        var state = new Option<string?>("--state")
        {
            Description = "Directory for state that is kept across restarts [default: the mgr_data option]",
            HelpName = "dir",
        };
        var address = new Option<string?>("--address")
        {
            Description =
                "Listen address, IP or IP:PORT [default: public_addr, else the address in public_network, else the one that "
                + "routes to the monitors; the port is between ms_bind_port_min and ms_bind_port_max]",
            HelpName = "address",
        };
        var log = new Option<string?>("--log-file") { Description = "Log file [default: stderr]", HelpName = "file" };
        var options = new RunOptions();
        var run = new Command(
            "run", "Run a manager, as a standby until the monitors make it active") { id, conf, keyring, pluginPaths, state, address, log };
        options.AddTo(run);
        run.SetAction(async (parsed, cancellationToken) =>
        {
            try
            {
                var configuration = Configuration(parsed.GetRequiredValue(id), parsed.GetValue(conf), parsed.GetValue(keyring));
                await using var file = parsed.GetValue(log) is { } path ? new LogFile(path) : null;
                using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => file?.Reopen());
                options.WarnOfMissingInterpreters(parsed);
                var usual = ManagerService.OptionsOf(configuration, parsed.GetRequiredValue(pluginPaths));
                var logs = new DaemonLogProvider(file, TimeProvider.System);
                var running = ManagerService.RunAsync(
                    usual with
                    {
                        StateDirectory = Path.GetFullPath(parsed.GetValue(state) ?? usual.StateDirectory),
                        Python = options.PythonOf(parsed),
                        Node = options.NodeOf(parsed),
                        CephModulesAdvice = "install the package ceph-mgr-modules-core on its host, and start it with "
                            + "'--plugin-path /usr/share/ceph/mgr --python /usr/bin/python3'",
                    },
                    parsed.GetValue(address),
                    logs,
                    options.LogLevelOf(parsed),
                    cancellationToken);
                try
                {
                    return await running;
                }
                catch (Exception error) when (file is not null)
                {
                    FatalErrors.Log(logs.CreateLogger("mgr"), error); // The command line reports it only on stderr.
                    throw;
                }
            }
            catch (Exception error) when (error is ClientException or IOException or UnauthorizedAccessException)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
        });
        return new Command("mgr", "Run a manager daemon") { run };
    }

    private static CephConfiguration Configuration(string id, string? conf, string? keyring) => CephConfiguration.Load(
        CephConfigurationSource.FromEnvironment(new EntityName(EntityType.Manager, id)) with
        {
            Path = conf,
            Overrides = keyring is null
                ? new Dictionary<string, string>()
                : new Dictionary<string, string> { ["keyring"] = Absolute(keyring) },
        });

    /// <summary>Makes the paths absolute, because modules also receive them and have other working directories.</summary>
    internal static string Absolute(string places) => string.Join(
        ',', places.Split(',').Select(static place => place.StartsWith('$') ? place : Path.GetFullPath(place)));
}
