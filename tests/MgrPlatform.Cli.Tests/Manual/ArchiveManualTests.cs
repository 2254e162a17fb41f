using System.Diagnostics;
using System.Text.RegularExpressions;
using MgrPlatform.TestKit;
using ShellRun = MgrPlatform.TestKit.Processes.ToolRun;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Checks the copy of the manual that the archive, the deb and the RPM contain.</summary>
public sealed partial class ArchiveManualTests : IDisposable
{
    private readonly string _copy = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_copy, recursive: true);

    [Fact]
    public async Task The_copy_has_no_page_for_developers_and_no_dead_link()
    {
        var script = new ProcessStartInfo("python3", [RepositoryFolder.File("packaging/copy_docs.py"), _copy]);
        var run = await ShellRun.RunAsync(script, TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, run.Everything);

        var pages = Directory.GetFiles(_copy, "*.md", SearchOption.AllDirectories);
        var names = pages.Select(page => Path.GetRelativePath(_copy, page)).ToList();
        Assert.Contains("docs/operators/manager.md", names);
        Assert.Contains("docs/changelog.md", names);
        Assert.DoesNotContain(names, static name => DeveloperPage().IsMatch(name));

        var targets =
            from page in pages
            from link in RelativeLink().Matches(File.ReadAllText(page))
            select Path.Combine(Path.GetDirectoryName(page)!, link.Groups[1].Value);
        Assert.DoesNotContain(targets, static target => !Path.Exists(target));
    }

    [GeneratedRegex("CONTRIBUTING|ARCHITECTURE|^docs/internals/|^src/|^tests/.*README")]
    private static partial Regex DeveloperPage();

    [GeneratedRegex(@"\]\((?!\w+://)([^)\s#]+)[^)\s]*\)")]
    private static partial Regex RelativeLink();
}
