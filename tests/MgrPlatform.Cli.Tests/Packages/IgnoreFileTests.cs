using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Packages;

public sealed class IgnoreFileTests
{
    private static readonly string[] Files =
    [
        "#a", "!a", "a b", "a.dat", "a.py", "b.py", "build", "c+.py", "docs/a.md", "docs/deep/b.md", "keep.dat", "src/a.py",
        "src/build/x", "src/docs/c.md", "src/tests/t.py", "tests/t.py",
    ];

    [Theory]
    [InlineData("*.dat\n!keep.dat\n")]
    [InlineData("\uFEFFtests/\r\n\r\n# a.py\r\n/b.py  \r\n")]
    [InlineData("/tests\nbuild/\n")]
    [InlineData("docs/*.md\n")]
    [InlineData("**/docs/**\n!docs/a.md\n")]
    [InlineData("docs/**/b.md\nsrc/**/a.py\n")]
    [InlineData("src\n!src/a.py\n")]
    [InlineData("[!a].py\n?+.p[x-z]\n")]
    [InlineData("\\#a\n\\!a\na\\ b\n")]
    [InlineData("*\n!*/\n!*.py\n")]
    public async Task The_same_files_are_left_out_as_git_leaves_out(string patterns)
    {
        Require.Program("git");
        using var plugin = new PluginFolder("python");
        plugin.Write(IgnoreFile.Name, patterns);
        Array.ForEach(Files, file => plugin.Write(file));
        plugin.Write(".gitignore", patterns);
        await ToolRun.RunAsync(plugin.Path, "git", "init", "-q", "--template=");

        var git = await ToolRun.RunAsync(plugin.Path, "git", "ls-files", "--others", "--exclude-per-directory=.gitignore");
        var (_, packed) = await plugin.CollectAsync();

        Assert.Equal(Files.Intersect(git.Output.Split('\n')), Files.Intersect(packed));
        Assert.InRange(packed.Length, 2, Files.Length);
    }

    [Fact]
    public void A_carriage_return_alone_ends_a_line() => Assert.True(new IgnoreFile("tests/\r*.dat\r").Excludes("a.dat", false));

    [Fact]
    public void An_invalid_pattern_is_named_by_its_line() => Assert.Contains(
        ".mgrpignore, line 2", Assert.Throws<InvalidDataException>(() => new IgnoreFile("a\n[z-a]")).Message, StringComparison.Ordinal);
}
