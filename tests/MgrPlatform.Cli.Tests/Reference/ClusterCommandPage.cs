using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Reference;

internal static class ClusterCommandPage
{
    public static string Render()
    {
        var page = new MarkdownPage("Cluster command reference", "src/MgrPlatform.Commands/Tables");
        page.Block("""
            These are the commands that the mgrp manager and monitor handle themselves. Send them with
            `mgrp ceph` or with Ceph's `ceph` CLI. Modules add more commands: `mgrp ceph -h` lists all commands
            of a running cluster. For commands that Ceph also has, the descriptions are Ceph's help texts.

            The Permission column shows the access that the caller's `mgr` or `mon` capability must allow.
            `*` means `allow *`.
            """);
        Section(page, "Module commands", "The active manager handles these.", CommandCatalog.ModuleHost);
        Section(page, "Manager commands", "The active manager handles these.", CommandCatalog.Manager);
        Section(page, "Monitor commands", "The mgrp monitors handle these.", CommandCatalog.Monitor);
        Section(page, "Commands for one manager", "Send these with `ceph tell mgr.ID` or `ceph daemon`.", CommandCatalog.ManagerTell);
        Section(page, "Commands for one monitor", "Send these with `ceph tell mon.ID` or `ceph daemon`.", CommandCatalog.MonitorTell);
        return page.ToString();
    }

    private static void Section(MarkdownPage page, string title, string introduction, CommandCatalog catalog)
    {
        page.Block($"## {title}");
        page.Block(introduction);
        var entries = catalog.Table.Entries
            .Where(static entry => entry.IsShown && !entry.Declaration.Traits.HasFlag(CommandTraits.Internal))
            .OrderBy(static entry => entry.Prefix, StringComparer.Ordinal);
        page.Table(["Command", "Permission", "Description"], entries.Select(Row));
    }

    private static string[] Row(CommandEntry entry)
    {
        var declaration = entry.Declaration;
        var permission = declaration.Traits.HasFlag(CommandTraits.Admin) ? "*" : declaration.Permission;
        return [MarkdownPage.Code(entry.Signature.Usage), MarkdownPage.Code(permission), MarkdownPage.Text(declaration.Description)];
    }
}
