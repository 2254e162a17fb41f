using System.CommandLine;
using System.Runtime.InteropServices;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Manager;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Daemons;

/// <summary><c>mgrp mgr run</c>: a manager of a cluster, ours or a real Ceph, in the foreground until SIGTERM.</summary>
internal static class MgrVerb
{
    public static Command Create()
    {
        var id =
            new Option<string>("--id", "-i") { Description = "Its name without the type: y for mgr.y", HelpName = "name", Required = true };
        var conf = new Option<string?>("--conf", "-c")
        {
            Description = "The cluster's ceph.conf; by default where Ceph looks for it",
            HelpName = "file",
        };
        var keyring = new Option<string?>("--keyring", "-k")
        {
            Description = "Where its key is; by default as the configuration says",
            HelpName = "file",
        };
        var pluginPaths = new Option<string[]>("--plugin-path")
        {
            Description = "A folder of plugins, or one plugin's folder; may be repeated. The bundled ones come last",
            HelpName = "path",
            DefaultValueFactory = static _ => [],
        };
        var state = new Option<string?>("--state")
        {
            Description = "What must outlive a restart; by default mgr_data of the configuration",
            HelpName = "dir",
        };
        var address = new Option<string?>("--address")
        {
            Description =
                "Where daemons and clients come to, IP or IP:PORT; by default public_addr, the address in public_network, or the one that "
                + "faces the monitors, with a port between ms_bind_port_min and ms_bind_port_max",
            HelpName = "address",
        };
        var log = new Option<string?>("--log-file") { Description = "Where it logs; by default to stderr", HelpName = "file" };
        var options = new Dev.RunOptions();
        var run = new Command(
            "run", "Run a manager: it stands by until the monitors make it active") { id, conf, keyring, pluginPaths, state, address, log };
        options.AddTo(run);
        run.SetAction(async (parsed, cancellationToken) =>
        {
            try
            {
                var configuration = Configuration(parsed.GetRequiredValue(id), parsed.GetValue(conf), parsed.GetValue(keyring));
                await using var file = parsed.GetValue(log) is { } path ? new LogFile(path) : null;
                using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => file?.Reopen());
                var usual = ManagerService.OptionsOf(configuration, parsed.GetRequiredValue(pluginPaths));
                return await ManagerService.RunAsync(
                    usual with
                    {
                        StateDirectory = Path.GetFullPath(parsed.GetValue(state) ?? usual.StateDirectory),
                        Python = options.PythonOf(parsed),
                        Node = options.NodeOf(parsed),
                        CephModulesAdvice = "'apt install ceph-mgr-modules-core' on its host, and start it with "
                            + "'--plugin-path /usr/share/ceph/mgr --python /usr/bin/python3'",
                    },
                    parsed.GetValue(address),
                    new DaemonLogProvider(file, TimeProvider.System),
                    options.LogLevelOf(parsed),
                    cancellationToken);
            }
            catch (Exception error) when (error is ClientException or IOException or UnauthorizedAccessException)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
        });
        return new Command("mgr", "The manager daemon") { run };
    }

    private static CephConfiguration Configuration(string id, string? conf, string? keyring) => CephConfiguration.Load(
        CephConfigurationSource.FromEnvironment(new EntityName(EntityType.Manager, id)) with
        {
            Path = conf,
            Overrides = keyring is null
                ? new Dictionary<string, string>()
                : new Dictionary<string, string> { ["keyring"] = Absolute(keyring) },
        });

    /// <summary>Modules are told it too, and have other working directories.</summary>
    internal static string Absolute(string places) => string.Join(
        ',', places.Split(',').Select(static place => place.StartsWith('$') ? place : Path.GetFullPath(place)));
}
