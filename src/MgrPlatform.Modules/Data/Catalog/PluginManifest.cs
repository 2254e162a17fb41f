using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A plugin's <c>plugin.json</c>, validated; the schema is plugin-sdk/protocol/manifest.schema.json.</summary>
/// <param name="Entry">A file inside the folder, or null for the language's default.</param>
/// <param name="Interpreter">An absolute path, or null for the host's.</param>
/// <param name="IsInHost">Runs inside the manager instead of in a child.</param>
/// <param name="IsWarm">Kept loaded on a standby manager.</param>
public sealed record PluginManifest(
    string Name,
    string Version,
    string Description,
    PluginLanguage Language,
    string? Entry,
    string? Interpreter,
    bool IsInHost,
    bool IsWarm,
    PluginCapabilities Capabilities,
    PluginLimits Limits)
{
    public const string FileName = "plugin.json";

    /// <summary>The program and its arguments, for <see cref="PluginLanguage.Executable"/>.</summary>
    public ImmutableArray<string> Command { get; init; } = [];

    /// <summary>Runs in one child process with all other plugins that set this.</summary>
    public bool IsShared { get; init; }

    /// <summary>A run of its own serves on a standby manager.</summary>
    public bool ServesStandby { get; init; }

    public ScriptEngine Engine { get; init; }

    /// <summary>Null unless the manifest asks for the behavior of an earlier mgrp; see <see cref="OutdatedCode"/>.</summary>
    public string? OutdatedLevel { get; init; }

    /// <summary>The version of the stored data that this code reads and writes.</summary>
    public int StoreVersion { get; init; } = 1;

    /// <summary>The code gets its listening sockets from the host. Other code may bind the same ports directly.</summary>
    public bool KeepsPorts { get; init; }

    /// <summary>A change that observe mode holds back fails, instead of returning an empty success.</summary>
    public bool FailsHeldChanges { get; init; }

    /// <summary>The file has the field <c>held_changes</c>.</summary>
    public bool NamesHeldChanges { get; init; }

    /// <summary>The file name of a .NET module's assembly.</summary>
    public string Assembly => Entry is { } entry && entry.EndsWith(".dll", StringComparison.Ordinal) ? entry : $"{Name}.dll";

    public PluginRequirements Requires { get; init; } = PluginRequirements.None;

    /// <summary>Null means that the module is unconfined, unless the operator imposes a sandbox.</summary>
    public PluginSandbox? Sandbox { get; init; }

    /// <summary>The manifest has no field <c>sandbox</c>, and so gets the strictest one.</summary>
    public bool IsConfinedByDefault => UnconfinedLimits is not null;

    /// <summary>The limits while the operator has turned off the default sandbox; null for a manifest without that sandbox.</summary>
    internal PluginLimits? UnconfinedLimits { get; init; }

    public ImmutableArray<PluginPage> Pages { get; init; } = [];

    /// <summary>The fields that <c>capabilities</c> has, including those that allow nothing.</summary>
    public ImmutableArray<string> CapabilityFields { get; init; } = [];

    /// <summary>The paths of the keys that the file has more than once. Only a package can have any, and the last one applies.</summary>
    public ImmutableArray<string> RepeatedKeys { get; init; } = [];

    /// <summary>Why the module cannot run in its own sandbox; null if it can, or has none.</summary>
    public string? FindSandboxConflict() => Sandbox is null ? null : SandboxReader.FindConflict(this, Sandbox);
}
