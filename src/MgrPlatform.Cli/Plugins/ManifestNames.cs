using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// Finds unknown names under <c>capabilities</c> in a manifest. A manager accepts such a name, but it grants nothing, so the
/// intended call is denied.
/// </summary>
internal sealed class ManifestNames
{
    private readonly List<string> _warnings = [];

    public List<string> Errors { get; } = [];

    public static ManifestNames Of(Plugin plugin)
    {
        var names = new ManifestNames();
        names.Errors.AddRange(DocumentNames.FindUnknown(plugin.Capabilities).Select(InManifest));
        foreach (var unknown in plugin.Capabilities.Commands.Select(CommandNames.FindUnknown).OfType<UnknownCommand>())
        {
            // If the module requires other modules, the command may belong to one of them, so only warn.
            if (unknown.IsMisspelled && plugin.Manifest?.Requires.Modules is not [_, ..])
            {
                names.Errors.Add(InManifest(unknown.Message));
            }
            else
            {
                names._warnings.Add($"mgrp: {plugin.Name}: warning: {InManifest(unknown.Message)}");
            }
        }

        return names;
    }

    public async Task WarnAsync()
    {
        foreach (var warning in _warnings)
        {
            await Console.Error.WriteLineAsync(warning);
        }
    }

    private static string InManifest(string problem) => $"{PluginManifest.FileName}: {problem}";
}
