using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>What a module may do. What is not named is denied; a plugin of ceph-mgr, which has no manifest, may do everything.</summary>
public sealed record PluginCapabilities
{
    public const string Everything = "*";

    public static PluginCapabilities Unrestricted { get; } = new()
    {
        IsUnrestricted = true,
        Documents = [Everything],
        Commands = [Everything],
        Store = [Everything],
        Remote = [Everything],
        Options = [Everything],
        Health = true,
        Progress = true,
        ClusterLog = true,
        Rados = true,
        RadosWrite = true,
        CallRoutes = true,
    };

    public bool IsUnrestricted { get; private init; }

    public ImmutableArray<string> Documents { get; init; } = [];

    public ImmutableArray<string> Commands { get; init; } = [];

    public ImmutableArray<string> Store { get; init; } = [];

    public ImmutableArray<string> Remote { get; init; } = [];

    public ImmutableArray<string> Options { get; init; } = [];

    public bool Health { get; init; }

    public bool Progress { get; init; }

    public bool ClusterLog { get; init; }

    /// <summary>It may be a client of the cluster itself: with the host's key, or in a sandbox with a read-only one.</summary>
    public bool Rados { get; init; }

    /// <summary>Its client gets the module's own key for writing instead. A manifest with this also has <see cref="Rados"/>.</summary>
    public bool RadosWrite { get; init; }

    /// <summary>It may call the HTTP routes of every module, in the name of any caller.</summary>
    public bool CallRoutes { get; init; }

    public bool AllowsDocument(string name) =>
        Names(Documents, name)
        || (name.Split(' ', 2) is [("device" or "daemon_options" or "pg_stats") and var kind, _] && Names(Documents, kind));

    /// <summary>The entries that name a command or its first words, as <c>osd pool</c> does for <c>osd pool create</c>.</summary>
    public IEnumerable<string> EntriesFor(string prefix) =>
        Commands.Where(named => named == Everything || named == prefix || prefix.StartsWith(named + " ", StringComparison.Ordinal));

    /// <summary>An entry that is itself a reading command allows only reads. This knows the commands of Ceph and mgrp only.</summary>
    public bool AllowsCommand(string prefix) => EntriesFor(prefix).Any(named => Reaches(named, prefix));

    /// <summary>Whether another entry would add nothing. An unknown entry may be a module's reading command, so it covers itself.</summary>
    public bool CoversCommand(string entry) =>
        EntriesFor(entry).Any(named => named == entry || (Reaches(named, entry) && CommandNames.FindUnknown(named) is null));

    public bool AllowsStoreKey(string key) => Store.Any(named => named == Everything || key.StartsWith(named, StringComparison.Ordinal));

    public bool AllowsRemote(string module, string method) =>
        Remote.Any(named => named == Everything || named == $"{module}.{method}" || named == $"{module}.*");

    public bool AllowsOptionsOf(string module) => Names(Options, module);

    public bool Allows(CapabilityEntry entry) => entry switch
    {
        ("documents", { } name) => AllowsDocument(name),
        ("commands", { } prefix) => CoversCommand(prefix),
        ("store", { } key) => AllowsStoreKey(key),
        ("remote", { } name) => name.Split('.', 2) is [var module, var method] && AllowsRemote(module, method),
        ("options", { } module) => AllowsOptionsOf(module),
        ("health", null) => Health,
        ("progress", null) => Progress,
        ("cluster_log", null) => ClusterLog,
        ("rados", null) => Rados,
        ("rados_write", null) => RadosWrite,
        ("call_routes", null) => CallRoutes,
        _ => false,
    };

    private static bool Reaches(string named, string prefix) => !CommandNames.AlwaysReads(named) || CommandNames.AlwaysReads(prefix);

    private static bool Names(ImmutableArray<string> names, string name) => names.Contains(Everything) || names.Contains(name);
}
