using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Builds the <c>ceph auth</c> line that grants read access and the commands of a manifest.</summary>
internal static class CapsAdvice
{
    public static string For(string entity, Plugin plugin)
    {
        var manifest = plugin.Capabilities;
        var caps = manifest.Commands.Contains(PluginCapabilities.Everything)
            ? "mon 'allow *' mgr 'allow *'"
            : $"mon '{Grants(CommandCatalog.Monitor, manifest)}' mgr '{Grants(CommandCatalog.Manager, manifest)}'";
        return $"To grant the commands that module '{plugin.Name}' declares, replace the key's capabilities:\n"
            + $"  ceph auth caps {entity} {caps}";
    }

    // Ceph matches whole commands, while a manifest's entry also covers those that begin with it.
    private static string Grants(CommandCatalog catalog, PluginCapabilities manifest)
    {
        var builtIn = catalog.Declarations.Where(NeedsGrant).Select(static command => command.Prefix).Where(manifest.AllowsCommand);
        var prefixes = builtIn.Concat(manifest.Commands.Where(IsOfCephModule)).Order(StringComparer.Ordinal);
        return string.Join(", ", prefixes.Select(static prefix => $"allow command \"{prefix}\"").Prepend("allow r"));
    }

    private static bool NeedsGrant(CommandDeclaration command) =>
        !command.Traits.HasFlag(CommandTraits.Internal) && (command.Permission != "r" || command.Service == "config-key");

    /// <summary>A module can send these to a monitor or to the manager. Operators paste the line, so it takes only plain words.</summary>
    private static bool IsOfCephModule(string entry)
    {
        CommandCatalog[] catalogs = [CommandCatalog.Monitor, CommandCatalog.Manager, CommandCatalog.ModuleHost];
        var one = new PluginCapabilities { Commands = [entry] };
        return entry.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is ' ' or '-' or '_')
            && !catalogs.SelectMany(static catalog => catalog.Declarations).Any(command => one.AllowsCommand(command.Prefix));
    }
}
