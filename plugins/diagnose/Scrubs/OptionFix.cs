using System.Globalization;

namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Gives a finding the commands that change options in the sections where they are set.</summary>
internal static class OptionFix
{
    private const int MaxCommands = 10;

    public static string Text(double value) => value.ToString("0.###", CultureInfo.InvariantCulture);

    /// <param name="section">For an option that has its default.</param>
    public static Finding WithSet(this Finding finding, IEnumerable<ScrubOption> options, string value, string section = "osd") =>
        With(finding, options, option => Wording.Ceph("config set", option.Who ?? section, option.Name, value));

    public static Finding WithReset(this Finding finding, IEnumerable<ScrubOption> options) => With(
        finding, options.Where(static option => !option.IsDefault), static option => Wording.Ceph("config rm", option.Who!, option.Name));

    public static Finding WithCommands(this Finding finding, IEnumerable<string> commands)
    {
        var all = commands.Distinct().ToList();
        var rest = all.Count > MaxCommands ? " The command covers only some of them, so run diagnose again after it." : "";
        return finding with { Fix = string.Join(" && ", all.Take(MaxCommands)), Advice = finding.Advice + rest };
    }

    private static Finding With(Finding finding, IEnumerable<ScrubOption> options, Func<ScrubOption, string> command)
    {
        var all = options.Distinct().ToList();
        var local = all.Where(static option => option.IsLocal).Select(static option => option.Name).Distinct().ToList();
        return local.Count == 0
            ? finding.WithCommands(all.Select(command))
            : finding with
            {
                Advice = $"{finding.Advice} Change {Wording.List(local)} in the daemons' ceph.conf or arguments, "
                    + "because the value there overrides 'ceph config set'.",
            };
    }
}
