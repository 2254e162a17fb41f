using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class OldNodeTests : IDisposable
{
    private const string Reason = "node is Node.js 25.9.0; 26.0 or later is needed";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-old-node-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_module_falls_back_to_Jint_and_logs_the_version_that_is_needed()
    {
        await using var test = await StartAsync("auto");
        await test.UntilRunningAsync("m");

        var info = await test.CallAsync("module info", ("module", "m"), ("format", "json"));
        Assert.Equal("jint", (string?)JsonNode.Parse(info.OutputText)!["engine"]);
        Assert.Contains($"(Jint), because {_folder}/{Reason}", test.Logs("m"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_module_that_needs_node_is_refused_with_the_version_that_is_needed()
    {
        await using var test = await StartAsync("node");
        await test.UntilAsync("m", static status => status.State == ModuleState.Unsupported, "unsupported");

        var info = await test.CallAsync("module info", ("module", "m"), ("format", "plain"));
        Assert.Contains(Reason, info.OutputText, StringComparison.Ordinal);
    }

    private Task<TestModuleHost> StartAsync(string engine)
    {
        var node = Path.Combine(_folder, "node");
        File.WriteAllText(node, "#!/bin/sh\necho \"$0\"\necho 25.9.0\n");
        File.SetUnixFileMode(node, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                var manifest = $$"""{"name": "m", "language": "javascript", "engine": "{{engine}}"}""";
                TestModuleHost.WriteFile(plugins, "m", "plugin.json", manifest);
                TestModuleHost.WriteFile(plugins, "m", "index.js", "module.exports = require('mgrp').defineModule({});");
                backend.Enable("m");
            },
            options => options with { Node = node });
    }
}
