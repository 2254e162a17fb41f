using MgrPlatform.Cli.Daemons;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>The manager under the name <c>ceph-mgr</c>.</summary>
internal sealed class CephManager() : CephDaemon(EntityType.Manager, ManagerKeys.AsCeph)
{
    // Ceph's modules need the system's Python packages, whichever python3 is first in PATH.
    private const string SystemPython = "/usr/bin/python3";

    protected override string Usage => """
          --mgrp-plugin-path A,B               plugin directories, searched before mgr_module_path
          --mgrp-python P;  --mgrp-node P      the Python and Node.js interpreters that run modules
        """;

    protected override Task<int> PrintVersionAsync(DaemonArguments arguments, CancellationToken cancellationToken) =>
        CephVersion.PrintOfClusterAsync(arguments, cancellationToken);

    protected override Task<int> ServeAsync(CephConfiguration configuration, CephLog log, CancellationToken cancellationToken)
    {
        var cephs = configuration.Get(ManagerKeys.ModulePath.Name, ManagerKeys.ModulePath.Default);
        var own = configuration.Snapshot.Get(ManagerKeys.PluginPath)
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var options = ManagerService.OptionsOf(configuration, [.. own, cephs]) with
        {
            Python = configuration.Get(ManagerKeys.Python.Name, File.Exists(SystemPython) ? SystemPython : "python3"),
            Node = configuration.Get(ManagerKeys.Node.Name, ManagerKeys.Node.Default),
            OptionsChanged = log.Follow,
            Obeyed = ManagerKeys.AsCeph,
            CephModulesAdvice = $"install the package ceph-mgr-modules-core on its host; they start when they are in {cephs}",
        };
        return ManagerService.RunAsync(options, null, log, LogLevel.Information, cancellationToken);
    }
}
