using System.Security.Cryptography;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>How the tools build the project that <c>module new</c> writes.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class DotNetProjectTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static DotNetProjectTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public DotNetProjectTests() => PluginScaffold.Write(Plugin, "dotnet", SdkDirectory.Of("dotnet"));

    private string Plugin => Path.Combine(_folder, "hello");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Test_clusters_share_one_publish_until_a_file_changes()
    {
        var log = Path.Combine(_folder, "publishes");
        var target = $"""<Target Name="Count" AfterTargets="Publish"><WriteLinesToFile File="{log}" Lines="one" /></Target>""";
        Replace("hello.csproj", "</Project>", $"{target}</Project>");

        var greetings = await Task.WhenAll(GreetAsync(), GreetAsync());
        Assert.All(greetings, static greeting => Assert.StartsWith("Hello", greeting, StringComparison.Ordinal));
        Assert.Single(File.ReadLines(log));

        Replace("HelloModule.cs", "\"Hello\"", "\"Ahoy\"");
        Assert.StartsWith("Ahoy", await GreetAsync(), StringComparison.Ordinal);
        Assert.Equal(2, File.ReadLines(log).Count());
    }

    [Fact]
    public async Task Pack_does_not_advise_shipping_the_signing_key()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        File.WriteAllText(Path.Combine(Plugin, "key.pem"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(Path.Combine(Plugin, "prices.csv"), "1,2");

        var run = await ToolRun.RunMgrpAsync(_folder, "module", "pack", Plugin, "--no-check");

        Assert.Contains("the package will lack prices.csv.", run.Everything, StringComparison.Ordinal);
        Assert.DoesNotContain("key.pem", run.Everything, StringComparison.Ordinal);
    }

    private async Task<string> GreetAsync()
    {
        await using var cluster = await Cluster.StartAsync(Plugin);
        await cluster.FailoverAsync();
        return await cluster.CephAsync("hello");
    }

    private void Replace(string file, string text, string replacement)
    {
        var path = Path.Combine(Plugin, file);
        File.WriteAllText(path, File.ReadAllText(path).Replace(text, replacement, StringComparison.Ordinal));
    }
}
