using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules;

/// <summary>Follows the plugin paths, and tells the agents what is new there.</summary>
internal sealed partial class PluginScanner(HostContext context, Func<string, ModuleAgent> agentFor)
{
    private readonly Dictionary<string, ulong> _changing = new(StringComparer.Ordinal);
    private ImmutableSortedDictionary<string, Plugin> _catalog = ImmutableSortedDictionary<string, Plugin>.Empty;

    public bool Has(string name) => _catalog.ContainsKey(name);

    /// <summary>
    /// Compares the plugin paths with what is known. A changed folder must look the same twice before it is loaded: it may be half written.
    /// </summary>
    /// <param name="isFirst">Nothing runs yet: take all as it is.</param>
    /// <param name="atOnce">A module that is about to be reloaded: what its folder holds now is what is wanted.</param>
    public void Scan(bool isFirst, string? atOnce = null)
    {
        ImmutableSortedDictionary<string, Plugin> found;
        try
        {
            found = PluginCatalog.Scan(context.Options.PluginPaths);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.ScanFailed(context.Logger, error.Message);
            return;
        }

        lock (_changing)
        {
            foreach (var plugin in found.Values)
            {
                if (_catalog.TryGetValue(plugin.Name, out var known)
                    && known.Stamp == plugin.Stamp && known.Folder == plugin.Folder && known.Problem == plugin.Problem)
                {
                    _changing.Remove(plugin.Name);
                }
                else if (isFirst || plugin.Name == atOnce || (_changing.TryGetValue(plugin.Name, out var seen) && seen == plugin.Stamp))
                {
                    _changing.Remove(plugin.Name);
                    Accept(plugin, isNews: !isFirst && plugin.Name != atOnce);
                }
                else
                {
                    _changing[plugin.Name] = plugin.Stamp;
                }
            }

            foreach (var gone in _catalog.Keys.Where(name => !found.ContainsKey(name)).ToList())
            {
                _catalog = _catalog.Remove(gone);
                Log.PluginGone(context.Logger, gone);
            }
        }
    }

    private void Accept(Plugin plugin, bool isNews)
    {
        _catalog = _catalog.SetItem(plugin.Name, plugin);
        var agent = agentFor(plugin.Name);
        agent.SetPlugin(plugin);
        if (plugin.Problem is { } problem)
        {
            agent.Post(new ModuleInput.Refused(problem));
        }
        else if (isNews)
        {
            Log.PluginChanged(context.Logger, plugin.Name);
            agent.Post(new ModuleInput.Reload()); // Ends a refusal, too, of a module that is not enabled yet.
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 4030, Level = LogLevel.Information, Message = "Plugin {Plugin} has changed on disk")]
        internal static partial void PluginChanged(ILogger logger, string plugin);

        [LoggerMessage(
            EventId = 4031,
            Level = LogLevel.Warning,
            Message = "Plugin {Plugin} is gone from the plugin paths; what runs goes on")]
        internal static partial void PluginGone(ILogger logger, string plugin);

        [LoggerMessage(EventId = 4032, Level = LogLevel.Warning, Message = "The plugin paths cannot be read: {Reason}")]
        internal static partial void ScanFailed(ILogger logger, string reason);
    }
}
