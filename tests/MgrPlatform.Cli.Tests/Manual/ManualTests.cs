using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Runs the commands of the README, tutorials and guides. <see cref="ManualPage"/> describes how to write them.</summary>
[Trait("tier", "slow")]
[Collection(TestCollections.DevClusters)]
public sealed class ManualTests
{
    public static MatrixTheoryData<string, string> Sequels =>
        new(["commands-and-data", "reloading", "ship", "deploy", "troubleshooting"], ["python", "csharp", "javascript"]);

    [Fact]
    public Task The_commands_of_the_README_print_what_it_shows() => FollowAsync("README.md", isInstalled: false);

    [Fact]
    public Task The_installation_page_puts_mgrp_in_the_PATH() => FollowAsync("docs/start/install.md", isInstalled: false);

    [Fact]
    [Trait("tier", "gate")]
    public Task Two_teams_use_the_API_of_the_tutorial_as_it_shows() => FollowApiTutorialAsync("dotnet");

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("python")]
    [InlineData("javascript")]
    public Task Two_teams_use_the_API_of_the_tutorial_in_another_language(string language) => FollowApiTutorialAsync(language);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_commands_that_check_a_cluster_print_what_the_page_shows() =>
        FollowAsync("docs/operators/check-a-cluster.md", isInstalled: true);

    /// <summary>These pages continue with the module that the reader has written in one of the three guides.</summary>
    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(Sequels))]
    public Task The_commands_of_a_page_that_continues_a_guide_print_what_it_shows(string name, string guide)
    {
        var page = $"docs/start/{name}.md";
        var module = ModuleOf(guide);
        var files = module.OfType<PageStep.SaveFile>().Select(static file => file.Path).ToList();
        var steps = Read(page).Where(step => step is not PageStep.AddToClass member || files.Contains(member.Path));
        PageStep[] package = name == "deploy" ? [Read("docs/start/ship.md")[0]] : [];
        return FollowAsync(page, [.. module, .. package, .. steps], isInstalled: true);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("python")]
    [InlineData("csharp")]
    [InlineData("javascript")]
    public Task The_commands_of_a_guide_print_what_it_shows(string guide) =>
        FollowAsync($"docs/start/{guide}.md", isInstalled: true);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_command_behind_a_chart_prints_what_the_manual_shows() => FollowAsync("docs/module-authors/pages.md", isInstalled: true);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("start/write-a-module")]
    [InlineData("operators/manager")]
    public Task The_commands_of_a_tutorial_print_what_it_shows(string tutorial) => FollowAsync($"docs/{tutorial}.md", isInstalled: true);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_commands_of_the_TypeScript_page_print_what_it_shows() =>
        FollowAsync("docs/module-authors/typescript.md", isInstalled: true);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_tests_of_the_testing_page_pass() => FollowAsync("docs/start/testing.md", isInstalled: true);

    /// <summary>These pages show one module in three languages, with Python's manifest, and one session that fits all three.</summary>
    [Theory]
    [Trait("matrix", "full")]
    [InlineData("jobs", "python")]
    [InlineData("jobs", "javascript")]
    [InlineData("jobs", "dotnet")]
    [InlineData("placement", "python")]
    [InlineData("placement", "javascript")]
    [InlineData("placement", "dotnet")]
    public Task The_module_of_a_topic_page_prints_what_it_shows_in_each_language(string topic, string language)
    {
        var page = $"docs/module-authors/{topic}.md";
        return FollowAsync(page, InLanguage(Read(page), language), isInstalled: true);
    }

    internal static string? LanguageOf(PageStep.SaveFile file) => Path.GetExtension(file.Path) switch
    {
        ".py" => "python",
        ".mjs" => "javascript",
        ".cs" => "dotnet",
        _ => null,
    };

    internal static List<PageStep> InLanguage(List<PageStep> steps, string language)
    {
        var files = steps.OfType<PageStep.SaveFile>().ToList();
        var manifest = files.Single(static file => Path.GetFileName(file.Path) == "plugin.json");
        List<PageStep> plugin =
        [
            manifest with { Content = manifest.Content.Replace("\"python\"", $"\"{language}\"", StringComparison.Ordinal) },
            files.Single(file => LanguageOf(file) == language),
        ];
        if (language == "dotnet")
        {
            var name = Path.GetDirectoryName(manifest.Path);
            var tutorial = Read("docs/module-authors/dotnet.md").OfType<PageStep.SaveFile>();
            plugin.Add(tutorial.Single(static file => Path.GetExtension(file.Path) == ".csproj") with { Path = $"{name}/{name}.csproj" });
        }

        return [.. plugin, .. steps.Except(files)];
    }

    /// <summary>Makes the replacements that the page asks for. Its test is only for C#.</summary>
    private static Task FollowApiTutorialAsync(string language)
    {
        const string Page = "docs/start/build-an-api.md";
        var text = File.ReadAllText(RepositoryFolder.File(Page));
        if (language != "dotnet")
        {
            text = text[..text.IndexOf("## Test it", StringComparison.Ordinal)]
                .Replace("--lang csharp", $"--lang {language}", StringComparison.Ordinal)
                .Replace("\"dotnet\"", $"\"{language}\"", StringComparison.Ordinal);
        }

        var steps = ManualPage.Read(text).Where(step => step is not PageStep.SaveFile file || (LanguageOf(file) ?? language) == language);
        return FollowAsync(Page, [.. steps], isInstalled: true);
    }

    /// <summary>The guide's first command, which generates the module, and the files that it then saves.</summary>
    private static List<PageStep> ModuleOf(string guide)
    {
        var steps = Read($"docs/start/{guide}.md");
        return [steps[0], .. steps.OfType<PageStep.SaveFile>()];
    }

    private static List<PageStep> Read(string page) => ManualPage.Read(File.ReadAllText(RepositoryFolder.File(page)));

    private static Task FollowAsync(string page, bool isInstalled) => FollowAsync(page, Read(page), isInstalled);

    private static async Task FollowAsync(string page, List<PageStep> steps, bool isInstalled)
    {
        Assert.Contains(steps, static step => step is PageStep.Start or PageStep.Run);

        await using var shell = new ReaderShell(page, isInstalled);
        await shell.FollowAsync(steps, TestContext.Current.CancellationToken);
    }
}
