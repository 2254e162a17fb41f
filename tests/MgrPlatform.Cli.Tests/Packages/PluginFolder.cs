using MgrPlatform.Cli.Packages;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>A plugin named hello, in a temporary directory with room beside it.</summary>
internal sealed class PluginFolder : IDisposable
{
    public PluginFolder(string? language)
    {
        Directory.CreateDirectory(Path);
        if (language is not null)
        {
            Write("plugin.json", $$"""{"name": "hello", "version": "1.0.0", "language": "{{language}}"}""");
        }
    }

    public string Parent { get; } = Directory.CreateTempSubdirectory("mgrp-pack-").FullName;

    public string Path => $"{Parent}/hello";

    public void Write(string file, string text = "") => File.WriteAllText(Prepare(file), text);

    public void Link(string link, string target) => File.CreateSymbolicLink(Prepare(link), target);

    /// <summary>Copies the collected files to where a package would put them.</summary>
    /// <returns>The directory, and the paths in it.</returns>
    public async Task<(string Folder, string[] Files)> CollectAsync()
    {
        using var files = new PluginFiles(PluginCatalog.Read(Path));
        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);
        foreach (var (path, source) in found)
        {
            File.Copy(source, Prepare($"../unpacked/{path}"), overwrite: true);
        }

        return ($"{Parent}/unpacked", [.. found.Keys.Order(StringComparer.Ordinal)]);
    }

    public Task<ToolRun> PackAsync(params string[] options) => ToolRun.RunMgrpAsync(Parent, ["module", "pack", "hello", .. options]);

    public void Dispose() => Directory.Delete(Parent, recursive: true);

    private string Prepare(string file)
    {
        var path = System.IO.Path.GetFullPath(file, Path);
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        return path;
    }
}
