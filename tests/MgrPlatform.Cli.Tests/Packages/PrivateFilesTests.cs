using System.Formats.Tar;
using System.IO.Compression;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Packages;

[Trait("tier", "slow")]
public sealed class PrivateFilesTests : IDisposable
{
    private static readonly byte[] Export =
        new StoreExport("hello", 1, null, null, new Dictionary<string, byte[]> { ["token"] = [1] }).ToBytes();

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
        File.WriteAllBytes($"{_plugin.Path}/a", Export);
        using (var packed = new GZipStream(File.Create($"{_plugin.Path}/b"), CompressionLevel.Fastest))
        {
            packed.Write(Export);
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

    [Theory]
    [InlineData("!*.json\n!*.local\n!/data/**\n", "data/backup.json", "data/token.local")]
    [InlineData("/*\n!/module.py\n!/data/\n", "data/backup.json", "data/token.local")]
    [InlineData("*\n!*/\n!/module.py\n!/data/\n!/data/**\n", "data/backup.json", "data/token.local")]
    [InlineData("/*\n!/module.py\n!/data/\n!/data/\n", "data/backup.json")]
    [InlineData("!/data/\n", "data/backup.json")]
    [InlineData("/*\n!/module.py\n!/data/\n!/data/backup.json\n!token.local\n")]
    public async Task Only_a_line_that_is_meant_for_a_private_file_confirms_it(string patterns, params string[] undecided)
    {
        _plugin.Write(".gitignore", "*.local\n");
        _plugin.Write(".mgrpignore", patterns);
        WriteAll("data/token.local", "data/public.json");
        File.WriteAllBytes($"{_plugin.Path}/data/backup.json", Export);

        Assert.Equal(undecided, (await FindUndecidedAsync()).Select(static line => line.Split(' ')[0]));
    }

    [Fact]
    public async Task The_data_of_a_cluster_is_recognized_anywhere_in_an_archive()
    {
        var filler = new byte[100_000];
        File.WriteAllBytes($"{_plugin.Path}/a.tgz", Tgz(("filler", filler), ("saved", Export)));
        File.WriteAllBytes($"{_plugin.Path}/b.zip", Zip(("filler", filler), ("inner.tgz", Tgz(("saved", Export)))));
        File.WriteAllBytes($"{_plugin.Path}/c.tgz", Tgz(("inner.zip", Zip(("saved", File.ReadAllBytes(SampleSnapshot.Path))))));
        File.WriteAllBytes($"{_plugin.Path}/d.zip", Zip(("ceph.client.admin.keyring", filler)));
        File.WriteAllBytes($"{_plugin.Path}/harmless.zip", Zip(("keyring/core.py", filler), ("inner.tgz", Tgz(("filler", filler)))));
        File.WriteAllBytes($"{_plugin.Path}/cut.zip", Zip(("filler", filler))[..50]);
        File.WriteAllBytes($"{_plugin.Path}/cut.tgz", Tgz(("filler", filler))[..^40]);

        Assert.Equal(
            [
                "a.tgz is an archive with a module's export", "b.zip is an archive with a module's export",
                "c.tgz is an archive with a cluster's snapshot", "d.zip is an archive with a keyring",
            ],
            await FindUndecidedAsync());
    }

    private static byte[] Tgz(params (string Name, byte[] Content)[] files)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(archive, CompressionLevel.Fastest)))
        {
            foreach (var (name, content) in files)
            {
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(content) });
            }
        }

        return archive.ToArray();
    }

    private static byte[] Zip(params (string Name, byte[] Content)[] files)
    {
        using var archive = new MemoryStream();
        using (var zip = new ZipArchive(archive, ZipArchiveMode.Create))
        {
            foreach (var (name, content) in files)
            {
                using var entry = zip.CreateEntry(name).Open();
                entry.Write(content);
            }
        }

        return archive.ToArray();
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
