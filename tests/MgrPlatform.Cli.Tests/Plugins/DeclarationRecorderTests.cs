using MgrPlatform.Cli.Plugins;

namespace MgrPlatform.Cli.Tests.Plugins;

public sealed class DeclarationRecorderTests
{
    [Fact]
    public void The_build_has_recorded_every_bundled_module() => Assert.Equal(0, DeclarationRecorder.Verify(AppContext.BaseDirectory));

    [Fact]
    public void An_installation_with_a_changed_module_fails_the_check()
    {
        using var folder = new Packages.PluginFolder(language: null);
        folder.Link("sdk", SdkDirectory.FullPath);
        folder.Link("plugins/rest", Path.Combine(AppContext.BaseDirectory, "plugins", "rest"));
        folder.Write("plugins/fsstatus/module.py");

        var error = Assert.Throws<CephTool.CommandLineException>(() => DeclarationRecorder.Verify(folder.Path));

        Assert.EndsWith("declarations of fsstatus", error.Message, StringComparison.Ordinal);
    }
}
