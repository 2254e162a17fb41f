using MgrPlatform.Cli.Scaffold;
using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Scaffold;

/// <summary>A test cluster's clock stands still, so no schedule runs that could hide a value that is missing after a reload.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class ValuesAfterReloadTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static ValuesAfterReloadTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("python", "python")]
    [InlineData("javascript", "javascript")]
    [InlineData("typescript", "javascript")]
    [InlineData("dotnet", "dotnet")]
    public async Task The_gauge_of_a_template_has_its_value_after_a_reload(string template, string sdk)
    {
        var module = Path.Combine(_folder.FullName, "hello");
        PluginScaffold.Write(module, template, SdkDirectory.Of(sdk));
        await using var cluster = await Cluster.StartAsync(module);
        await cluster.FailOsdAsync(2);

        await cluster.CephAsync("module reload hello");

        await Eventually.SeeAsync(() => cluster.MetricAsync("osds_down"), static down => down is 1, "one OSD is down", Token);
    }

    [Fact]
    public async Task The_health_check_of_the_tutorial_is_raised_after_a_reload()
    {
        var page = await File.ReadAllTextAsync(RepositoryFolder.File("docs/start/write-a-module.md"), Token);
        var module = _folder.CreateSubdirectory("slow_osds").FullName;
        foreach (var file in ManualPage.Read(page).OfType<PageStep.SaveFile>())
        {
            await File.WriteAllTextAsync(Path.Combine(_folder.FullName, file.Path), file.Content, Token);
        }

        await using var cluster = await Cluster.StartAsync(module);
        Task UntilAsync(string command, string text) => Eventually.SeeAsync(
            () => cluster.CephAsync(command), reply => reply.Contains(text, StringComparison.Ordinal), $"{command} has {text}", Token);
        await cluster.PromptAsync("latency osd.2 250");
        await UntilAsync("osd slow", "250");
        await cluster.AdvanceAsync("10s");
        await UntilAsync("health", "1 OSD(s) are slow");

        // Another count tells the new run's check from one that the monitors still have from the old run.
        await cluster.PromptAsync("latency osd.1 300");
        await UntilAsync("osd slow", "300");
        await cluster.CephAsync("module reload slow_osds");

        await UntilAsync("health", "2 OSD(s) are slow");
    }
}
