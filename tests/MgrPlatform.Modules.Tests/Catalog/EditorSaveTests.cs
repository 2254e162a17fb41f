using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class EditorSaveTests : IDisposable
{
    private readonly PluginFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a = 1", 500, null, true)]
    [InlineData("a = 1", 1, null, false)]
    [InlineData("a = 1", 60_000, null, false)]
    [InlineData("", 500, null, false)]
    [InlineData("a = 1", 500, "plugin/other.py", false)]
    [InlineData("a = 1", 500, ".git/index.lock", false)]
    [InlineData("a = 1", 500, ".git/index", true)]
    public void Only_one_finished_file_outside_a_checkout_is_a_save(string text, int ageMs, string? other, bool isComplete)
    {
        var saved = _folder.At("plugin/module.py");
        _folder.Write("plugin/module.py", "");
        File.WriteAllText(saved, text);
        if (other is not null)
        {
            _folder.Write(other, "b = 1");
        }

        var files = new FileVersions(Directory.GetFiles(_folder.At("plugin")), File.GetLastWriteTimeUtc(saved).AddMilliseconds(ageMs));

        Assert.Equal(isComplete, EditorSave.IsComplete(files));
    }
}
