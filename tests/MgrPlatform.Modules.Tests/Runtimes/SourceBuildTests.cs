using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

[Trait("tier", "slow")]
public sealed partial class SourceBuildTests
{
    private const string Library = "../my library";

    /// <summary>The analyzer CA2200 warns about this statement.</summary>
    private const string Rethrow = "try { Console.Out.Flush(); } catch (Exception error) { throw error; }";

    private const string LibraryProject =
        """<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup></Project>""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Saved_sources_need_only_the_compiler_and_other_changes_need_MSBuild()
    {
        await using var test = await StartAsync();

        test.WriteFile("probe", "The module.cs", Module("two", $"int unused; {Rethrow}"));
        await ExpectAsync(test, "two a", builds: 1);
        Assert.Contains("warning CS0168", test.Logs("probe"), StringComparison.Ordinal);
        Assert.DoesNotContain("CA2200", test.Logs("probe"), StringComparison.Ordinal); // The analyzers are skipped.

        // A constant is copied into the module, which must therefore be compiled too.
        test.WriteFile(Library, "Words.cs", Words("b"));
        await ExpectAsync(test, "two b", builds: 1);

        test.WriteFile(Library, "Words.cs", "broken {");
        await Eventually.SeeAsync(() => test.Logs("probe"), log => log.Contains("Words.cs(1,", StringComparison.Ordinal), "error", Token);
        await ExpectAsync(test, "two b", builds: 1);

        test.WriteFile(Library, "Words.cs", Words("c"));
        await ExpectAsync(test, "two c", builds: 1);

        test.WriteFile("probe", "README.md", "changed");
        test.WriteFile("probe", "The module.cs", Module("three"));
        await ExpectAsync(test, "three c", builds: 1);

        test.WriteFile(Library, "More.cs", """public static class More { public const string Text = "d"; }""");
        test.WriteFile(Library, "Words.cs", "public static class Words { public const string Text = More.Text; }");
        await ExpectAsync(test, "three d", builds: 2);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_cleaned_project_and_a_requested_reload_are_built_with_MSBuild()
    {
        await using var test = await StartAsync();

        Directory.Delete(Path.Combine(test.Plugins, "probe/obj"), recursive: true);
        test.WriteFile("probe", "The module.cs", Module("two"));
        await ExpectAsync(test, "two a", builds: 2);

        // MSBuild skips the compiler this time, and its arguments must still be known.
        Assert.Null(await test.Host.ReloadAsync("probe", Token));
        test.WriteFile("probe", "The module.cs", Module("three"));
        await ExpectAsync(test, "three a", builds: 3);

        // A restored backup is older than MSBuild's last output.
        var words = Path.Combine(test.Plugins, Library, "Words.cs");
        test.WriteFile(Library, "Words.cs.bak", Words("old"));
        File.SetLastWriteTimeUtc($"{words}.bak", DateTime.UnixEpoch);
        File.Move($"{words}.bak", words, overwrite: true);
        await ExpectAsync(test, "three old", builds: 3);
        Assert.Null(await test.Host.ReloadAsync("probe", Token));
        await ExpectAsync(test, "three old", builds: 4);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_project_that_rewrites_its_assembly_is_always_built_with_MSBuild()
    {
        await using var test = await StartAsync(
            """<Target Name="Weave" AfterTargets="CoreCompile"><WriteLinesToFile File="@(IntermediateAssembly)" Lines="x" /></Target>""");

        test.WriteFile("probe", "The module.cs", Module("two"));

        await ExpectAsync(test, "two a", builds: 2);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_file_that_a_target_writes_again_starts_no_further_build()
    {
        await using var test = await StartAsync(BeforeBuild("echo 1 > version.txt"));

        await test.UntilAsync("probe", static status => status.CurrentRun >= 3, "reloaded twice");
        await ExpectAsync(test, "one a", builds: 2);

        test.WriteFile("probe", "The module.cs", Module("two"));
        await ExpectAsync(test, "two a", builds: 3);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_file_that_changes_in_every_build_is_named()
    {
        await using var test = await StartAsync(BeforeBuild("echo 1 >> count.txt"));

        var status = await test.UntilAsync("probe", static status => status.ReloadProblem.Length > 0, "the builds end");

        Assert.Contains("count.txt has changed during each", status.ReloadProblem, StringComparison.Ordinal);
        await ExpectAsync(test, "one a", builds: 4);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_analyzer_that_fails_MSBuild_also_fails_the_compiler_alone()
    {
        await using var test = await StartAsync("<PropertyGroup><WarningsAsErrors>CA2200</WarningsAsErrors></PropertyGroup>");

        test.WriteFile("probe", "The module.cs", Module("two", Rethrow));

        await Eventually.SeeAsync(() => test.Logs("probe"), log => log.Contains("error CA2200", StringComparison.Ordinal), "error", Token);
        await ExpectAsync(test, "one a", builds: 1);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_file_outside_the_plugin_that_a_resx_file_links_is_watched()
    {
        const string Link = """
            <root><data name="Text" type="System.Resources.ResXFileRef, System.Windows.Forms">
              <value>..\..\texts\linked.txt;System.String, mscorlib, Version=4.0.0.0;utf-8</value>
            </data></root>
            """;
        const string Read = """
            if (new System.Resources.ResourceManager("probe.Texts", GetType().Assembly).GetString("Text") is { } text) return text;
            """;
        await using var test = await StartAsync();
        test.WriteFile("../texts", "linked.txt", "first");
        test.WriteFile("probe", "Texts.resx", Link);
        await Eventually.SeeAsync(() => test.Logs("probe"), log => log.Split("built in").Length == 3, "the second build", Token);
        test.WriteFile("probe", "The module.cs", Module("two", Read));
        await ExpectAsync(test, "first", builds: 2);

        test.WriteFile("../texts", "linked.txt", "second");

        await ExpectAsync(test, "second", builds: 3);
    }

    private static string BeforeBuild(string command) =>
        $"""<Target Name="Generate" BeforeTargets="BeforeBuild"><Exec Command="{command}" /></Target>""";

    private static string Words(string text) => $$"""public static class Words { public const string Text = "{{text}}"; }""";

    /// <summary>The reply comes from a source generator's output.</summary>
    private static string Module(string text, string statement = "") => $$"""
        using System.Text.RegularExpressions;
        using MgrPlatform.PluginSdk;

        public sealed partial class Probe : MgrModule
        {
            [ModuleCommand("probe", Permission = "r")]
            public string Reply()
            {
                {{statement}}
                return $"{Pattern()} {Words.Text}";
            }

            [GeneratedRegex("{{text}}")]
            private static partial Regex Pattern();
        }
        """;

    private static async Task<TestModuleHost> StartAsync(string targets = "")
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, Library, "words.csproj", LibraryProject);
                TestModuleHost.WriteFile(plugins, Library, "Words.cs", Words("a"));
                TestModuleHost.WriteFile(plugins, "probe", "plugin.json", """{"name":"probe","version":"1.0.0","language":"dotnet"}""");
                TestModuleHost.WriteFile(plugins, "probe", "README.md", "");
                TestModuleHost.WriteFile(plugins, "probe", "The module.cs", Module("one"));
                TestModuleHost.WriteFile(plugins, "probe", "probe.csproj", $"""
                    <Project Sdk="Microsoft.NET.Sdk">
                      <Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" />
                      <ItemGroup><ProjectReference Include="../{Library}/words.csproj" /></ItemGroup>
                      {targets}
                    </Project>
                    """);
                backend.Enable("probe");
            },
            static options => options with { ReloadsOnSave = true });
        await test.Host.WhenSettledAsync(Token);
        await test.UntilRunningAsync("probe");
        return test;
    }

    private static async Task ExpectAsync(TestModuleHost test, string reply, int builds)
    {
        await Eventually.SeeAsync(CallAsync, seen => seen == reply, $"the reply is '{reply}'", Token);
        var log = test.Logs("probe");
        Assert.True(MsBuildStart().Count(log) == builds, log);

        async Task<string> CallAsync()
        {
            var output = Encoding.UTF8.GetString((await test.CallAsync("probe")).Output.Span).Trim();
            Assert.NotEmpty(output); // No command fails meanwhile.
            return output;
        }
    }

    [GeneratedRegex(@"building .*probe\.csproj")]
    private static partial Regex MsBuildStart();
}
