using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class FolderTrustTests : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private readonly PluginFolder _folder = new();
    private readonly string _plugin;

    public FolderTrustTests()
    {
        _folder.Write("hello/module.py", "");
        _folder.Write("hello/lib/part.py", "");
        _plugin = _folder.At("hello");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_private_folder_is_trusted() => Assert.Null(FolderTrust.FindProblem(_plugin));

    [Theory]
    [InlineData("hello/.venv/.lock", false)]
    [InlineData("hello/dev.log", false)]
    [InlineData("hello/.venv", true)]
    [InlineData("hello/.build/index.js", true)]
    [InlineData("common/words.py", true)]
    public void Only_what_the_module_could_load_must_be_private(string file, bool isReported)
    {
        _folder.Write("hello/.venv/pyvenv.cfg", "");
        File.CreateSymbolicLink(_folder.At("hello/common"), "../common");
        var path = Path.Exists(_folder.At(file)) ? _folder.At(file) : _folder.Write(file, "");

        File.SetUnixFileMode(path, Private | UnixFileMode.OtherWrite);

        Assert.Equal(isReported, FolderTrust.FindProblem(_plugin) is not null);
    }

    [Theory]
    [InlineData("hello/module.py")]
    [InlineData("hello/lib/part.py")]
    [InlineData("hello/lib")]
    [InlineData("hello")]
    [InlineData("hello/__pycache__/module.pyc")]
    [InlineData("hello/node_modules/left-pad/index.js")]
    public void A_world_writable_path_is_reported(string file)
    {
        var path = Path.Exists(_folder.At(file)) ? _folder.At(file) : _folder.Write(file, "");
        File.SetUnixFileMode(path, Private | UnixFileMode.OtherWrite);

        Assert.Equal(
            $"{path} can be written by anybody, who could change what the manager runs; 'chmod go-w' it", FolderTrust.FindProblem(_plugin));
    }

    [Fact]
    public void A_group_writable_path_is_reported_unless_it_has_the_private_group_of_its_owner()
    {
        var path = _folder.At("hello/module.py");
        File.SetUnixFileMode(path, Private | UnixFileMode.GroupWrite);
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs chown, so root");

        Assert.Null(FolderTrust.FindProblem(_plugin)); // Group 0 of user 0.
        Chown("0:1", path);
        Assert.Equal(
            $"{path} can be written by group 1, who could change what the manager runs; 'chmod go-w' it", FolderTrust.FindProblem(_plugin));
    }

    [Fact]
    public void A_group_writable_parent_is_only_a_note_for_a_working_copy()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs chown, so root");
        File.SetUnixFileMode(_folder.Path, Private | UnixFileMode.GroupWrite);
        Chown("0:1", _folder.Path);

        var result = LoadResult.Inspect(PluginCatalog.Read(_plugin, PluginOrigin.WorkingCopy));

        Assert.Null(result.Problem);
        Assert.Contains("can be written by group 1", Assert.Single(result.Notes), StringComparison.Ordinal);
        Assert.NotNull(PluginCatalog.Scan([_plugin])["hello"].Problem);
    }

    [Fact]
    public void A_file_of_another_user_is_named()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs chown, so root");
        var path = _folder.At("hello/lib/part.py");
        Chown("1234:1234", path);

        Assert.StartsWith($"{path} belongs to user 1234", FolderTrust.FindProblem(_plugin), StringComparison.Ordinal);
    }

    [Fact]
    public void The_owner_of_the_installation_may_own_its_bundled_plugins_and_no_others()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs chown, so root");
        var code = _folder.Write("mgrp/plugins/hello/module.py", "");
        var (installation, bundled) = (_folder.At("mgrp"), _folder.At("mgrp/plugins/hello"));
        foreach (var path in (string[])[installation, _folder.At("mgrp/plugins"), bundled, code, _plugin])
        {
            Chown("1234:1234", path);
        }

        Assert.Null(FolderTrust.FindProblem(bundled, installation: installation + "/"));
        Assert.Contains("belongs to user 1234", FolderTrust.FindProblem(_plugin, installation: installation), StringComparison.Ordinal);
        Chown("1235:1235", code);
        Assert.Contains("belongs to user 1235", FolderTrust.FindProblem(bundled, installation: installation), StringComparison.Ordinal);
    }

    [Fact]
    public void A_world_writable_parent_folder_is_refused_unless_it_is_sticky()
    {
        var everybody = Private | UnixFileMode.OtherWrite | UnixFileMode.GroupWrite;
        File.SetUnixFileMode(_folder.Path, everybody | UnixFileMode.StickyBit);
        Assert.Null(FolderTrust.FindProblem(_plugin));

        File.SetUnixFileMode(_folder.Path, everybody);
        Assert.StartsWith($"{_folder.Path} can be written by anybody", FolderTrust.FindProblem(_plugin), StringComparison.Ordinal);
    }

    [Fact]
    public void A_link_is_trusted_only_if_its_target_is()
    {
        var outside = _folder.Write("elsewhere/code.py", "");
        File.CreateSymbolicLink(_folder.At("hello/linked.py"), outside);
        File.CreateSymbolicLink(_folder.At("hello/dangling.py"), "/nowhere");
        Assert.Null(FolderTrust.FindProblem(_plugin));

        File.SetUnixFileMode(outside, Private | UnixFileMode.OtherWrite);
        Assert.StartsWith(
            _folder.At("hello/linked.py") + " can be written by anybody", FolderTrust.FindProblem(_plugin), StringComparison.Ordinal);
    }

    [Fact]
    public void A_plugin_folder_that_is_a_link_is_followed()
    {
        var real = Path.GetDirectoryName(_folder.Write("real/module.py", ""))!;
        Directory.CreateSymbolicLink(_folder.At("link"), real);
        Assert.Null(FolderTrust.FindProblem(_folder.At("link")));

        File.SetUnixFileMode(real, Private | UnixFileMode.OtherWrite);
        Assert.StartsWith(real + " can be written by anybody", FolderTrust.FindProblem(_folder.At("link")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_with_too_many_files_is_refused() =>
        Assert.StartsWith($"{_plugin} has more than 3 files", FolderTrust.FindProblem(_plugin, maxFiles: 3), StringComparison.Ordinal);

    private static void Chown(string owner, string path)
    {
        using var chown = System.Diagnostics.Process.Start("chown", [owner, path]);
        chown.WaitForExit(10_000);
        Assert.Equal(0, chown.ExitCode);
    }
}
