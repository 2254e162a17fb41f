using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Storage;

/// <summary>Do not regenerate the sample: clusters have records in this format. The simulation tests several managers.</summary>
public sealed class PurgedFolderTests
{
    private const string Key = "mgr/.purges/m";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_record_of_format_1_deletes_hidden_and_protected_files_and_follows_no_link()
    {
        await using var test = await StartAsync();
        var folder = test.Host.Options.DataFolderOf("m");
        var outside = Write(Path.Combine(test.Folder, "outside", "file"));
        Write(Path.Combine(folder, ".hidden"));
        File.SetUnixFileMode(Path.GetDirectoryName(Write(Path.Combine(folder, "locked", "file")))!, UnixFileMode.None);
        Directory.CreateSymbolicLink(Path.Combine(folder, "link"), Path.GetDirectoryName(outside)!);
        File.CreateSymbolicLink(Path.Combine(folder, "dangling"), "missing");

        test.Backend.SetStore([Key], await File.ReadAllTextAsync(RepositoryFolder.File("tests/assets/purges/format-1.json"), Token));

        await Eventually.SeeAsync(() => Directory.GetFileSystemEntries(folder), static entries => entries is [], "no files", Token);
        Assert.True(File.Exists(outside));
    }

    [Fact]
    public async Task An_unreadable_record_deletes_nothing_and_keeps_the_module_from_starting()
    {
        await using var test = await StartAsync();
        var file = Write(Path.Combine(test.Host.Options.DataFolderOf("m"), "file"));
        test.Backend.SetStore([Key], """{"format":2}""");

        test.Backend.Enable("m");

        var status = await test.UntilAsync("m", static module => module.State == ModuleState.Backoff, "blocked");
        Assert.Contains("files of a purged module", status.Reason, StringComparison.Ordinal);
        Assert.True(File.Exists(file));
    }

    private static Task<TestModuleHost> StartAsync() => TestModuleHost.StartAsync(static (plugins, _) =>
        TestModuleHost.WriteFile(plugins, "m", "module.py", "from mgr_module import MgrModule\nclass Module(MgrModule): pass"));

    private static string Write(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        return path;
    }
}
