using MgrPlatform.Configuration;

namespace MgrPlatform.Cli.Tests.Reference;

internal static class OptionPage
{
    public static string Render()
    {
        var page = new MarkdownPage("Option reference", "the keys in src/MgrPlatform.Configuration");
        page.Block("""
            These are the Ceph options that mgrp obeys. They have the same meaning as in Ceph, and
            `ceph config help NAME` describes each one. Any other option has no effect on these programs, but
            modules can read it. See [Configuration](../operators/configuration.md) for how to set options and
            how to write values.
            """);
        page.Table(["Read", "Meaning"], [
            [Describe(OptionUse.Runtime), "A change takes effect immediately."],
            [Describe(OptionUse.Startup), "A change takes effect at the next start."],
            [Describe(OptionUse.Local), "Set it on the command line or in ceph.conf. `ceph config set` has no effect."],
            [Describe(OptionUse.ClusterCreation), "Set it on the command line or in ceph.conf before the monitors' first start."],
        ]);
        Daemon(page, "Monitor", "ceph-mon", MonitorKeys.All, MonitorKeys.AsCeph);
        Daemon(page, "Manager", "ceph-mgr", ManagerKeys.All, ManagerKeys.AsCeph);
        page.Block("## mgrp ceph");
        Table(page, ClientKeys.All.Keys, null);
        return page.ToString();
    }

    private static void Daemon(MarkdownPage page, string title, string program, ObeyedOptions always, ObeyedOptions asCeph)
    {
        page.Block($"## {title}");
        Table(page, always.Keys, program[^3..]);
        page.Block($"### Only when started as {program}");
        Table(page, asCeph.Keys.Except(always.Keys), program[^3..]);
    }

    private static void Table(MarkdownPage page, IEnumerable<OptionKey> keys, string? daemonType) => page.Table(
        ["Option", "Type", "Default", "Read"],
        keys.OrderBy(static key => key.Name, StringComparer.Ordinal).Select(key => Row(key, daemonType)));

    private static string[] Row(OptionKey key, string? daemonType)
    {
        var option = OptionSchema.FindInAnyRelease(key.Name);
        var cephs = option?.Type == "bool" ? ConfigValue.Normalize(option, option.Default) : option?.Default;
        var byDefault = key.Name == "keyring" && daemonType is not null ? $"${daemonType}_data/keyring" : key.DefaultOverride ?? cephs;
        var cell = string.IsNullOrEmpty(byDefault) || byDefault == "-" ? "none" : MarkdownPage.Code(byDefault);
        var remark = key.DefaultOverride is not null && cephs is not null ? $" (Ceph: `{cephs}`)" : "";
        return [MarkdownPage.Code(key.Name), option?.Type ?? "str", cell + remark, Describe(key.Use)];
    }

    private static string Describe(OptionUse use) => use switch
    {
        OptionUse.Runtime => "at runtime",
        OptionUse.Startup => "at startup",
        OptionUse.Local => "at startup, locally",
        _ => "at cluster creation",
    };
}
