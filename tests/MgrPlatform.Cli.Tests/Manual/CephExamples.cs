using System.Text.RegularExpressions;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Finds the examples, and converts their steps from a dev cluster to the Ceph cluster in <c>$CEPH_CONF</c>.</summary>
/// <remarks>In the converted steps, <c>mgrp ceph</c> reaches the module's sidecar, and <c>ceph</c> is Ceph's own CLI.</remarks>
internal static partial class CephExamples
{
    private const string Sessions = "tests/assets/example-sessions";
    private const string Differences = $"{Sessions}/differences.tsv";
    private const string AnyLanguage = "plugin-sdk/protocol/any-language.md";

    /// <summary>Each page that creates and runs a module, once for each of its languages, and a session for each SDK example.</summary>
    public static IEnumerable<(string Page, string? Language)> FindAll()
    {
        var manual = ((string[])["docs/start", "docs/module-authors"]).SelectMany(static folder =>
            Directory.GetFiles(RepositoryFolder.File(folder), "*.md").Select(path => $"{folder}/{Path.GetFileName(path)}"));
        var examples = Directory.GetDirectories(RepositoryFolder.File("plugin-sdk/examples"))
            .Select(static path => $"{Sessions}/{Path.GetFileName(path)}.md");
        const string Check = "docs/operators/check-a-cluster.md";

        // The API tutorial runs only on a dev cluster, in ManualTests.
        var modules = manual.Where(HasModule).Except(["docs/start/build-an-api.md"]);
        string[] pages = ["README.md", Check, AnyLanguage, $"{Sessions}/templates.md", .. modules, .. examples];
        foreach (var page in pages)
        {
            string?[] languages = [.. Read(page).OfType<PageStep.SaveFile>().Select(ManualTests.LanguageOf).OfType<string>().Distinct()];
            foreach (var language in languages.Length > 1 ? languages : [null])
            {
                yield return (page, language);
            }
        }
    }

    public static List<PageStep> StepsOf(string page, string? language) =>
        language is null ? Read(page) : ManualTests.InLanguage(Read(page), language);

    private static bool HasModule(string page) => NewModule().IsMatch(File.ReadAllText(RepositoryFolder.File(page)));

    private static List<PageStep> Read(string page)
    {
        Assert.True(File.Exists(RepositoryFolder.File(page)), $"add {page}, with the commands that run the example next to Ceph");
        var text = File.ReadAllText(RepositoryFolder.File(page));
        foreach (var line in File.ReadLines(RepositoryFolder.File(Differences)))
        {
            if (line.Split('\t') is [var path, var pattern, .. var replacement] && path == page)
            {
                Assert.True(Regex.IsMatch(text, pattern), $"{page} no longer has /{pattern}/; update {Differences}");
                text = Regex.Replace(text, pattern, Regex.Unescape(string.Concat(replacement)));
            }
        }

        var sequel = RepositoryFolder.File($"{Sessions}/after-{Path.GetFileName(page)}");
        text += File.Exists(sequel) ? $"\n{File.ReadAllText(sequel)}" : "";
        text = DevCommand().Replace(text, "$ mgrp module dev $1 -c \"$CEPH_CONF\" --act");
        return ManualPage.Read(text.Replace("$ mgrp ceph ", "$ mgrp ceph --dir \"$TMPDIR\"/mgrp-plugin-* ", StringComparison.Ordinal));
    }

    [GeneratedRegex(@"as\s`[^`]*/plugin\.json`:|\$ mgrp module new (\w+) [\s\S]*\$ mgrp (module dev|dev --plugin-path|run --module) \1\b")]
    private static partial Regex NewModule();

    [GeneratedRegex(@"\$ mgrp (?:module dev|dev --plugin-path) (\S+).*")]
    private static partial Regex DevCommand();
}
