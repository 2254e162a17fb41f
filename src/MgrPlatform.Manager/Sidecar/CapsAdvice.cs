using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Builds the <c>ceph auth</c> line that grants read access and the commands of a manifest.</summary>
internal static class CapsAdvice
{
    /// <param name="daemonType">The type of the daemon that refused a command for itself; otherwise null.</param>
    public static string For(string entity, Plugin plugin, string? daemonType)
    {
        // The advice replaces all capabilities of the key, which would lock the administrator out.
        if (entity == "client.admin")
        {
            return "client.admin normally has all capabilities, so Ceph may refuse this command for another reason.";
        }

        var manifest = plugin.Capabilities;
        var caps = manifest.Commands.Contains(PluginCapabilities.Everything)
            ? "mon 'allow *' mgr 'allow *'"
            : $"mon '{MonitorGrants(manifest, daemonType)}' mgr '{Grants(CommandCatalog.Manager, manifest, [])}'";
        var advice = $"To grant the commands that module '{plugin.Name}' declares, replace the key's capabilities:\n"
            + $"  ceph auth caps {entity} {caps}";
        return daemonType switch
        {
            "osd" => $"{advice} osd 'allow *'\nOSDs take commands only with 'allow *', which also lets the key read and write all data.",
            "mds" => $"{advice} mds 'allow *'\nAn MDS takes commands only with 'allow *', which also lets the key change all files.",
            _ => advice,
        };
    }

    /// <summary>A command for one monitor needs a grant even if it only reads.</summary>
    private static string MonitorGrants(PluginCapabilities manifest, string? daemonType)
    {
        var tell = CommandCatalog.MonitorTell.Declarations.Select(static command => command.Prefix).Where(manifest.AllowsCommand);
        var grants = Grants(CommandCatalog.Monitor, manifest, daemonType == "mon" ? tell : []);
        return manifest switch
        {
            { RadosWrite: true } => $"{grants}, {RadosLogin.ReaderGrant}, {RadosLogin.WriterGrants}",
            { Rados: true } => $"{grants}, {RadosLogin.ReaderGrant}",
            _ => grants,
        };
    }

    // Ceph matches whole commands, while a manifest's entry also covers those that begin with it.
    private static string Grants(CommandCatalog catalog, PluginCapabilities manifest, IEnumerable<string> others)
    {
        var builtIn = catalog.Declarations.Where(NeedsGrant).Select(static command => command.Prefix).Where(manifest.AllowsCommand);
        var prefixes = builtIn.Union(manifest.Commands.Where(IsOfCephModule)).Union(others).Order(StringComparer.Ordinal);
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
