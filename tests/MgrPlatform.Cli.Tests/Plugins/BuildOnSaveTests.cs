using System.Threading.Channels;
using MgrPlatform.Cli.Plugins;

namespace MgrPlatform.Cli.Tests.Plugins;

public sealed class BuildOnSaveTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly Channel<string> _printed = Channel.CreateUnbounded<string>();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_build_runs_at_the_start_and_after_each_save_and_its_errors_are_printed()
    {
        Save("package.json", """{"main": "built.js", "scripts": {"build": "sh index.ts"}}""");
        Save("index.ts", "touch built.js");
        await using var builds = new BuildOnSave(_folder, line => _printed.Writer.TryWrite(line));

        await builds.StartAsync(TestContext.Current.CancellationToken);
        Assert.True(File.Exists(Path.Combine(_folder, "built.js")));
        await ExpectAsync("npm run build");

        Save("index.ts", "echo 'index.ts(3,1): error' >&2; exit 2");
        await ExpectAsync("npm run build", "index.ts(3,1): error", "npm run build failed with exit code 2; save a file to build again");

        Save("index.ts", "echo fixed");
        await ExpectAsync("npm run build", "fixed");
    }

    [Fact]
    public async Task A_plugin_whose_entry_is_TypeScript_is_not_built()
    {
        Save("package.json", """{"scripts": {"build": "touch built.js"}}""");
        Save("index.ts", "");
        await using var builds = new BuildOnSave(_folder, line => _printed.Writer.TryWrite(line));

        await builds.StartAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, _printed.Reader.Count);
        Assert.False(File.Exists(Path.Combine(_folder, "built.js")));
    }

    private void Save(string file, string text)
    {
        var path = Path.Combine(_folder, file);
        File.WriteAllText(path + "~", text);
        File.Move(path + "~", path, overwrite: true);
    }

    private async Task ExpectAsync(params string[] lines)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(1));
        foreach (var line in lines)
        {
            Assert.Equal(line, await _printed.Reader.ReadAsync(limit.Token));
        }
    }
}
