using System.Reflection;
using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Hosting;

/// <summary>
/// Keeps the modules' declarations across restarts and failovers. The monitors replace their lists of options and commands with those of
/// the first beacon, so these must be complete before any module has been loaded. The host's loop owns it.
/// </summary>
internal sealed partial class DeclarationCache(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleCommandTable commands, HostSignals signals)
{
    private static readonly string? HostVersion =
        typeof(DeclarationCache).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    private readonly DeclarationFiles _files = new(env.Options.StateDirectory);
    private readonly Dictionary<string, ModuleDescription?> _stored = new(StringComparer.Ordinal);

    private readonly RecordedDeclarations? _recorded = env.Options.DefersBundled
        ? RecordedDeclarations.Read(Path.Combine(env.Options.SdkDirectory, RecordedDeclarations.FileName))
        : null;

    /// <summary>Reads the declarations of modules that are new to this host, and writes those that have changed.</summary>
    public void Synchronize()
    {
        if (!env.Options.DescribesDisabled)
        {
            return;
        }

        List<ModuleAgent>? recalled = null;
        foreach (var agent in modules.All)
        {
            if (!_stored.ContainsKey(agent.Name) && agent.Plugin is { } plugin && Recall(agent, plugin))
            {
                (recalled ??= []).Add(agent);
            }

            if (agent.Description is { } description && !ReferenceEquals(description, _stored.GetValueOrDefault(agent.Name)))
            {
                _stored[agent.Name] = description;
                Save(agent.Name, description);
            }
        }

        foreach (var name in _stored.Keys)
        {
            if (modules.Find(name) is null)
            {
                _stored.Remove(name);
                Write(name, () => _files.Remove(name));
            }
        }

        if (recalled is not null)
        {
            commands.OfferCommands(recalled);
            signals.RequestReport();
        }
    }

    private bool Recall(ModuleAgent agent, Plugin plugin)
    {
        _stored[agent.Name] = null;
        ModuleDescription description;
        if (_recorded?.Find(plugin, features.Sections) is { } recorded)
        {
            description = new ModuleDescription(plugin.Stamp, recorded);
        }
        else if (_files.Find(agent.Name, features.Sections) is var (declarations, version))
        {
            description = new ModuleDescription(version == VersionOf(plugin.Stamp) ? plugin.Stamp : null, declarations) { IsStored = true };
        }
        else
        {
            return false;
        }

        _stored[agent.Name] = description;
        agent.Recall(description);
        return true;
    }

    private void Save(string module, ModuleDescription description)
    {
        if (description is { Stamp: { } stamp, Failures: 0, Declarations.Json.IsEmpty: false })
        {
            // What a module lacks may be installed before the next start.
            var version = description.Declarations.CanRun ? VersionOf(stamp) : null;
            Write(module, () => _files.Save(module, description.Declarations, version));
        }
    }

    private void Write(string module, Action write)
    {
        try
        {
            write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            NotStored(env.Logger, module, error.Message);
        }
    }

    /// <summary>Declarations also depend on the SDK, on Ceph's libraries and on the interpreter.</summary>
    private string VersionOf(ulong stamp) =>
        $"{stamp:x16} {HostVersion} {env.Backend.Identity.CephVersion} {env.Options.Python} {env.Options.Node}";

    [LoggerMessage(
        EventId = 4094,
        Level = LogLevel.Warning,
        Message = "Cannot store the declarations of module {Module}, so they will be unknown for a while after a restart: {Reason}")]
    private static partial void NotStored(ILogger logger, string module, string reason);
}
