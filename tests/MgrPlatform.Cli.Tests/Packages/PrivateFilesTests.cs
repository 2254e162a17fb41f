using System.Formats.Tar;
using System.IO.Compression;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Packages;

[Trait("tier", "slow")]
public sealed class PrivateFilesTests : IDisposable
{
    private readonly PluginFolder _plugin = new("python");

    public PrivateFilesTests() => _plugin.Write("module.py");

    public void Dispose() => _plugin.Dispose();

    [Fact]
    public async Task A_file_that_git_ignores_stops_pack_until_the_ignore_file_decides()
    {
        await GitAsync("init");
        _plugin.Write("../.gitignore", "*.local\ngenerated/\nsite-packages/\n*.so\n");
        WriteAll("token.local", "tracked.local", "generated/ü a.py", "site-packages/library.py", "fast.so");
        await GitAsync("add", "--force", "hello/tracked.local");

        Assert.Equal(["generated/ü a.py is ignored by git", "token.local is ignored by git"], await FindUndecidedAsync());
        Assert.Empty(Directory.GetFiles(_plugin.Parent, "*.mgrp"));

        _plugin.Write(".mgrpignore", "token.local\n!generated/\n");
        Assert.Empty(await FindUndecidedAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Outside_a_repository_or_in_an_ignored_directory_only_its_own_rules_count(bool isInRepository)
    {
        await (isInRepository ? GitAsync("init") : Task.CompletedTask);
        _plugin.Write("../.gitignore", "hello/\n");
        _plugin.Write(".gitignore", "/private/\n");
        _plugin.Write("data/.gitignore", "*.txt\n!public.txt\n");
        WriteAll("private/a", "data/token.txt", "data/public.txt", "notes.txt");

        Assert.Equal(["data/token.txt is ignored by git", "private/a is ignored by git"], await FindUndecidedAsync());
    }

    [Fact]
    public async Task A_linked_directory_has_the_rules_of_its_target()
    {
        await GitAsync("init");
        _plugin.Write("../.gitignore", "/common/token\n");
        WriteAll("../common/token", "../common/code.py");
        _plugin.Link("shared", "../common");

        Assert.Equal(["shared/token is ignored by git"], await FindUndecidedAsync());
    }

    [Fact]
    public async Task The_output_of_a_build_script_needs_no_decision()
    {
        _plugin.Write("plugin.json", """{"name": "hello", "version": "1.0.0", "language": "javascript", "entry": "lib/index.js"}""");
        _plugin.Write("package.json", """{"scripts": {"build": "tsc"}}""");
        _plugin.Write(".gitignore", "lib/\ndist/\n*.js\n");
        WriteAll("lib/index.js", "dist/page.html", "src/a.ts", "src/a.js", "src/token.js");

        Assert.Equal(["src/token.js is ignored by git"], await FindUndecidedAsync());
    }

    [Fact]
    public async Task The_data_of_a_cluster_is_recognized_under_any_name()
    {
        var export = new StoreExport("hello", 1, null, null, new Dictionary<string, byte[]> { ["token"] = [1] }).ToBytes();
        File.WriteAllBytes($"{_plugin.Path}/a", export);
        using (var packed = new GZipStream(File.Create($"{_plugin.Path}/b"), CompressionLevel.Fastest))
        {
            packed.Write(export);
        }

        File.Copy(SampleSnapshot.Path, $"{_plugin.Path}/c");
        using (var backup = new TarWriter(new GZipStream(File.Create($"{_plugin.Path}/d"), CompressionLevel.Fastest)))
        {
            backup.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "keyring"));
        }

        _plugin.Write("defaults.json", """{"module": "hello", "values": {}}""");
        _plugin.Write("module.py", """FIELDS = {"module": 1, "store_version": 1, "values": {}}""");
        File.WriteAllBytes($"{_plugin.Path}/damaged.gz", [0x1f, 0x8b, 1, 2, 3, 4, 5, 6, 7, 8, 9]);

        Assert.Equal(
            ["a is a module's export", "b is a module's export", "c is a cluster's snapshot", "d is an archive with a keyring"],
            await FindUndecidedAsync());
    }

    private void WriteAll(params string[] files) => Array.ForEach(files, file => _plugin.Write(file));

    private async Task GitAsync(params string[] arguments) =>
        Assert.Equal(0, (await ToolRun.RunAsync(_plugin.Parent, "git", arguments)).ExitCode);

    private async Task<string[]> FindUndecidedAsync()
    {
        var run = await _plugin.PackAsync("--no-check", "--no-build");
        string[] named = [.. run.Error.Split('\n').Where(static line => line is [' ', ' ', ..]).Select(static line => line.Trim())];
        Assert.True(run.ExitCode == (named is [] ? 0 : 1), run.Everything);
        return named;
    }
}
