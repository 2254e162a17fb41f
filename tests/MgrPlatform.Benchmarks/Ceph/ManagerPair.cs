using System.Text.Json;
using MgrPlatform.Benchmarks.Hosting;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Ceph;

/// <summary>A ceph-mgr and an mgrp manager that take turns in one cluster. Both have the benchmark's Python modules.</summary>
internal sealed class ManagerPair(RealCluster cluster)
{
    public const string Ceph = "x";
    public const string Mgrp = "y";

    // Ceph 20.2.4 has a command registry per module instead of the decorator that the benchmark's modules import.
    private const string PackageFile = """
        import mgr_module
        if hasattr(mgr_module, 'CLICommandBase'):
            registry = mgr_module.CLICommandBase.make_registry_subtype(__name__)
            mgr_module.CLIReadCommand = registry.Read
            from .module import Module
            Module.CLICommand = registry
        else:
            from .module import Module

        """;

    private static readonly string[] Modules = ["bench_py", "spin_py"];

    /// <summary>Afterwards ceph-mgr is active, and mgrp is a standby.</summary>
    public async Task StartAsync()
    {
        // Ceph's own modules run too, as in every cluster.
        var modulePath = cluster.LinkModules("modules", CephInstallation.Of(cluster.Plan.Release).ModuleFiles());
        var plugins = Directory.CreateDirectory(Path.Combine(cluster.Folder, "plugins")).FullName;
        foreach (var module in Modules)
        {
            InstallAsPackage(module);
            new BenchModule(module).Install(plugins);
        }

        File.Copy(Path.Combine(AppContext.BaseDirectory, "client.py"), Path.Combine(cluster.Folder, "client.py"));
        await cluster.StartCephManagerAsync(Ceph, modulePath);
        await UntilActiveAsync(Ceph);
        foreach (var module in Modules)
        {
            await CephAsync($"mgr module enable {module}");
        }

        await UntilModulesReplyAsync();
        await cluster.StartMgrpManagerAsync(Mgrp, "--plugin-path", plugins, "--log-file", Path.Combine(cluster.Folder, "mgrp.log"));
        await UntilStandsByAsync(Mgrp);
    }

    /// <summary>Makes that manager the active one, and waits until its modules answer.</summary>
    public async Task SwitchToAsync(string manager)
    {
        using var map = JsonDocument.Parse(await CephAsync("mgr dump -f json"));
        var active = map.RootElement.GetProperty("active_name").GetString()!;
        if (active != manager)
        {
            await UntilStandsByAsync(manager);
            await CephAsync($"mgr fail {active}");
        }

        await UntilActiveAsync(manager);
        await UntilModulesReplyAsync();
    }

    /// <summary>Runs <c>client.py</c> with the librados of the cluster's release.</summary>
    public async Task<string> RunClientAsync(params string[] arguments)
    {
        var client = cluster.Inside("/usr/bin/python3", [cluster.PathInside("client.py"), cluster.PathInside("ceph.conf"), .. arguments]);
        return (await CephRun.RunAsync(client, default, CancellationToken.None)).RequireSuccess("client.py");
    }

    private Task UntilActiveAsync(string manager) => Tool.UntilAsync(
        async () =>
        {
            using var map = JsonDocument.Parse(await CephAsync("mgr dump -f json"));
            return map.RootElement.GetProperty("active_name").GetString() == manager
                && map.RootElement.GetProperty("available").GetBoolean();
        },
        $"mgr.{manager} is available");

    private Task UntilStandsByAsync(string manager) => Tool.UntilAsync(
        async () =>
        {
            using var map = JsonDocument.Parse(await CephAsync("mgr dump -f json"));
            return map.RootElement.GetProperty("standbys").EnumerateArray()
                .Any(standby => standby.GetProperty("name").GetString() == manager);
        },
        $"mgr.{manager} stands by");

    private Task UntilModulesReplyAsync() => Tool.UntilAsync(
        async () =>
        {
            await RunClientAsync("0.01", "bench py", "spin py");
            return true;
        },
        "the modules answer");

    /// <summary>ceph-mgr loads only Python packages.</summary>
    private void InstallAsPackage(string module)
    {
        var target = Directory.CreateDirectory(Path.Combine(cluster.Folder, "modules", module)).FullName;
        File.Copy(Path.Combine(BenchModule.FolderOf(module), "module.py"), Path.Combine(target, "module.py"));
        File.WriteAllText(Path.Combine(target, "__init__.py"), PackageFile);
    }

    private Task<string> CephAsync(string command) => cluster.AskAsync(command, CancellationToken.None);
}
