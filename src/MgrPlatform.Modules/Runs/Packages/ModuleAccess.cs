using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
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
    public static ModuleAccess? FromInfo(JsonElement info)
    {
        var version = Member(info, "version")?.ToString() ?? "";
        if (Member(info, "unrestricted") is { ValueKind: JsonValueKind.True })
        {
            return new ModuleAccess(version, PluginCapabilities.Unrestricted, Sandbox: null);
        }

        if (Member(info, "capabilities") is not { ValueKind: JsonValueKind.Object } granted)
        {
            return null;
        }

        var capabilities = new PluginCapabilities
        {
            Documents = Names("documents"),
            Commands = Names("commands"),
            Store = Names("store"),
            Remote = Names("remote"),
            Options = Names("options"),
            Health = Flag("health"),
            Progress = Flag("progress"),
            ClusterLog = Flag("cluster_log"),
            Rados = Flag("rados"),
            RadosWrite = Flag("rados_write"),
            CallRoutes = Flag("call_routes"),
        };
        var declared = Member(Member(info, "sandbox") ?? default, "declared");
        return new ModuleAccess(version, capabilities, declared is { } sandbox ? new SandboxReader([]).Read(sandbox) : null);

        bool Flag(string name) => Member(granted, name) is { ValueKind: JsonValueKind.True };

        ImmutableArray<string> Names(string name) => Member(granted, name) is { ValueKind: JsonValueKind.Array } list
            ? [.. list.EnumerateArray().Select(static entry => entry.ToString())]
            : [];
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

    private static JsonElement? Member(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null
            ? value
            : null;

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
