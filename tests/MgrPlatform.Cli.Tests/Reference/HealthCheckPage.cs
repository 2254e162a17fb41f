using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Reference;

internal static class HealthCheckPage
{
    private const string Table = "plugins/rest/Overview/health-advice.tsv";

    public static string Render()
    {
        var page = new MarkdownPage("Health check reference", Table);
        page.Block("""
            `ceph health detail` shows the active checks and the daemons, pools or modules that they concern.
            The console shows the same advice as this page. Replace words in capitals or braces with your own
            values. The manager and the monitors also raise less common checks that have the same code and
            meaning as in Ceph; Ceph's documentation describes those, and the checks of Ceph's own modules.
            """);
        var checks = Read().ToLookup(static check => IsModuleCheck(check.Code));
        Section(page, "Managers and modules", checks[true]);
        Section(page, "Monitors, OSDs, pools and file systems", checks[false]);
        return page.ToString();
    }

    public static IEnumerable<Check> Read() =>
        from line in File.ReadLines(RepositoryFolder.File(Table))
        let cells = line.Split('\t')
        from code in cells[0].Split(' ')
        orderby code
        select new Check(code, cells[1], cells[2]);

    private static bool IsModuleCheck(string code) => code.Split('_')[0] is "MGR" or "REST" or "PROMETHEUS" or "WEBHOOK";

    private static void Section(MarkdownPage page, string title, IEnumerable<Check> checks)
    {
        page.Block($"## {title}");
        page.Table(["Code", "Meaning", "Command"], checks.Select(Row));
    }

    private static string[] Row(Check check) =>
        [MarkdownPage.Code(check.Code), MarkdownPage.Text(check.Meaning), MarkdownPage.Code(check.Command)];

    internal sealed record Check(string Code, string Meaning, string Command);
}
