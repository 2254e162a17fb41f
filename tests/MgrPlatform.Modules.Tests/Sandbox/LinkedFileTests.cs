using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Tests.Sandbox;

public sealed class LinkedFileTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Code_outside_the_sandbox_is_named_and_loads_once_the_manifest_grants_it()
    {
        await using var probe = await ProbeHost.StartAsync("python");
        var folder = Path.Combine(probe.Test.Plugins, probe.Name);
        var common = Path.GetDirectoryName(probe.CreateFile("common/words.py", "WORD = 1"))!;
        File.CreateSymbolicLink($"{folder}/common", common);
        await File.AppendAllTextAsync($"{folder}/module.py", "\nfrom .common.words import WORD\n", Token);

        var error = await probe.Test.Host.ReloadAsync(probe.Name, Token);

        Assert.Contains($"{folder}/common is a symbolic link to {common}, which is outside the sandbox", error, StringComparison.Ordinal);
        var manifest = JsonNode.Parse(await File.ReadAllTextAsync($"{folder}/plugin.json", Token))!;
        manifest["sandbox"] = JsonNode.Parse($$"""{"files": {"read": ["{{common}}"]} }""");
        probe.Test.WriteFile(probe.Name, "plugin.json", manifest.ToJsonString());
        Assert.Null(await probe.Test.Host.ReloadAsync(probe.Name, Token));
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task The_copy_of_a_dotnet_plugin_lacks_what_a_link_takes_from_outside_the_sandbox()
    {
        await using var probe = await ProbeHost.StartAsync("dotnet");
        var folder = Path.Combine(probe.Test.Plugins, probe.Name);
        File.CreateSymbolicLink($"{folder}/outside.txt", probe.CreateFile("keyring"));
        File.CreateSymbolicLink($"{folder}/inside.txt", "plugin.json");

        Assert.Null(await probe.Test.Host.ReloadAsync(probe.Name, Token));

        var copies = Directory.GetFiles($"{probe.Test.Folder}/state/plugins", "*side.txt", SearchOption.AllDirectories);
        Assert.Equal("inside.txt", Path.GetFileName(Assert.Single(copies)));
    }
}
