using MgrPlatform.Cli.Scaffold;

namespace MgrPlatform.Cli.Tests.Scaffold;

public sealed class PluginScaffoldTests
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    [Theory]
    [InlineData("Hello")]
    [InlineData("1st")]
    [InlineData("tape-robot")]
    [InlineData("tape robot")]
    public void An_invalid_module_name_is_refused_with_the_naming_rule(string name)
    {
        var error = Assert.Throws<CommandLineException>(() => PluginScaffold.Write(Path.Combine(_folder, name), "python", "/sdk"));

        Assert.Contains("lowercase letters, digits and _", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder));
    }

    [Fact]
    public void Nothing_that_exists_is_overwritten()
    {
        var folder = Path.Combine(_folder, "hello");
        Directory.CreateDirectory(folder);

        var error = Assert.Throws<CommandLineException>(() => PluginScaffold.Write(folder, "python", "/sdk"));

        Assert.Contains("already exists", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder));
    }

    [Theory]
    [InlineData("python")]
    [InlineData("javascript")]
    [InlineData("dotnet")]
    public void Generated_files_are_writable_only_by_their_owner(string language)
    {
        var folder = Path.Combine(_folder, "hello");

        PluginScaffold.Write(folder, language, SdkDirectory.Of(language));

        var entries = Directory.EnumerateFileSystemEntries(folder, "*", SearchOption.AllDirectories).Prepend(folder)
            .Where(entry => new FileInfo(entry).LinkTarget is null);
        Assert.All(entries, entry => Assert.Equal(
            UnixFileMode.None, File.GetUnixFileMode(entry) & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)));
    }

    [Theory]
    [InlineData("python")]
    [InlineData("javascript")]
    [InlineData("typescript")]
    [InlineData("dotnet")]
    [InlineData("csharp")]
    public void No_placeholder_and_no_path_of_this_machine_is_left(string language)
    {
        var folder = Path.Combine(_folder, "tape_robot");

        var files = PluginScaffold.Write(folder, language, SdkDirectory.Of(PluginScaffold.RuntimeOf(language)));

        Assert.Contains("plugin.json", files);
        Assert.Contains("README.md", files);
        Assert.All(files, file =>
        {
            Assert.DoesNotContain("__name__", file, StringComparison.Ordinal);
            Assert.DoesNotContain(AppContext.BaseDirectory, File.ReadAllText(Path.Combine(folder, file)), StringComparison.Ordinal);
            Assert.DoesNotMatch(@"\{\{(name|class|sdk)\}\}", File.ReadAllText(Path.Combine(folder, file)));
        });
        Assert.Contains("\"name\": \"tape_robot\"", File.ReadAllText(Path.Combine(folder, "plugin.json")), StringComparison.Ordinal);
    }
}
