using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Runs the commands of the README and the language guides. <see cref="ManualPage"/> describes how to write them.</summary>
[Trait("tier", "slow")]
public sealed class ManualTests
{
    [Fact]
    public Task The_commands_of_the_README_print_what_it_shows() => FollowAsync("README.md", isInstalled: false);

    [Theory]
    [InlineData("python")]
    [InlineData("javascript")]
    [InlineData("dotnet")]
    public Task The_commands_of_a_guide_print_what_it_shows(string guide) =>
        FollowAsync($"docs/module-authors/{guide}.md", isInstalled: true);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_commands_of_the_overview_for_authors_print_what_it_shows() =>
        FollowAsync("docs/module-authors/README.md", isInstalled: true);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_commands_of_the_TypeScript_page_print_what_it_shows() =>
        FollowAsync("docs/module-authors/typescript.md", isInstalled: true);

    private static async Task FollowAsync(string page, bool isInstalled)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var steps = ManualPage.Read(await File.ReadAllTextAsync(RepositoryFolder.File(page), cancellationToken));
        Assert.Contains(steps, static step => step is PageStep.Start);

        await using var shell = new ReaderShell(page, isInstalled);
        await shell.FollowAsync(steps, cancellationToken);
    }
}
