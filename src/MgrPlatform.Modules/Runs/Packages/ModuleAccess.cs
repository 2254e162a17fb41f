using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>What one version of a module may do: its capabilities in the cluster and its sandbox on the host.</summary>
/// <param name="Version">Empty for a module without a manifest.</param>
/// <param name="Sandbox">Null means unconfined.</param>
public sealed record ModuleAccess(string Version, PluginCapabilities Capabilities, PluginSandbox? Sandbox)
{
    internal const string NoSandbox = "no sandbox: it can do anything that the manager's user can";

    /// <summary>The baseline of a module that is not installed.</summary>
    public static ModuleAccess Nothing { get; } = new("", new PluginCapabilities(), PluginSandbox.Strictest);

    public static ModuleAccess Of(PluginManifest manifest) => new(manifest.Version, manifest.Capabilities, manifest.Sandbox);

    /// <summary>From the JSON output of <c>module info</c>.</summary>
    /// <returns>Null when the module's files are missing or invalid on that manager.</returns>
    public static ModuleAccess? FromInfo(ModuleInfoReader info)
    {
        if (info.Unrestricted)
        {
            return new ModuleAccess(info.Version, PluginCapabilities.Unrestricted, Sandbox: null);
        }

        if (info.Capabilities is not ModuleCapabilitiesReader granted)
        {
            return null;
        }

        var capabilities = new PluginCapabilities
        {
            Documents = [.. granted.Documents],
            Commands = [.. granted.Commands],
            Store = [.. granted.Store],
            Remote = [.. granted.Remote],
            Options = [.. granted.Options],
            Health = granted.Health,
            Progress = granted.Progress,
            ClusterLog = granted.ClusterLog,
            Rados = granted.Rados,
            RadosWrite = granted.RadosWrite,
            CallRoutes = granted.CallRoutes,
        };
        var sandbox = info.Sandbox?.Declared is { } declared ? new SandboxReader([]).Read(declared) : null;
        return new ModuleAccess(info.Version, capabilities, sandbox);
    }

    /// <summary>One line for each capability that the other version lacks, such as <c>commands: osd set</c>.</summary>
    public ImmutableArray<string> CapabilitiesBeyond(ModuleAccess other)
    {
        var (own, known) = (Capabilities, other.Capabilities);
        string[] lines =
        [
            .. Beyond("documents", own.Documents, known.AllowsDocument),
            .. Beyond("commands", own.Commands, command => CoversCommand(known, command)),
            .. Beyond("store", own.Store, known.AllowsStoreKey),
            .. Beyond("remote", own.Remote, entry => CoversRemote(known, entry)),
            .. Beyond("options", own.Options, known.AllowsOptionsOf),
            .. Beyond("health", own.Health, known.Health),
            .. Beyond("progress", own.Progress, known.Progress),
            .. Beyond("cluster_log", own.ClusterLog, known.ClusterLog),
            .. Beyond("rados", own.Rados, known.Rados),
            .. Beyond("rados_write", own.RadosWrite, known.RadosWrite),
            .. Beyond("call_routes", own.CallRoutes, known.CallRoutes),
        ];
        return [.. lines.Distinct().Select(ModuleText.OneLine)];
    }

    /// <summary>One line for everything that this version may do and the other may not.</summary>
    public ImmutableArray<string> Beyond(ModuleAccess other)
    {
        var sandbox = Sandbox is null && other.Sandbox is not null
            ? [NoSandbox]
            : PluginSandbox.Widening(other.Sandbox, Sandbox).Select(static grant => ModuleText.OneLine($"sandbox: {grant}"));
        return [.. CapabilitiesBeyond(other), .. sandbox];
    }

    private static IEnumerable<string> Beyond(string capability, ImmutableArray<string> entries, Func<string, bool> isCovered) =>
        entries.Where(entry => !isCovered(entry)).Select(entry => $"{capability}: {entry}");

    private static string[] Beyond(string capability, bool isGranted, bool isCovered) => isGranted && !isCovered ? [capability] : [];

    /// <summary>A module can send an administrator's command only if its manifest names exactly that command.</summary>
    private static bool CoversCommand(PluginCapabilities known, string command) =>
        CommandCatalog.ModuleHost.Table.Find(command)?.Declaration.Traits.HasFlag(CommandTraits.Admin) == true
            ? known.Commands.Contains(command)
            : known.CoversCommand(command);

    private static bool CoversRemote(PluginCapabilities known, string entry) => entry.Split('.', 2) is [var module, var method]
        ? known.AllowsRemote(module, method)
        : known.Remote.Contains(entry) || known.Remote.Contains(PluginCapabilities.Everything);
}
