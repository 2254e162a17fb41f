using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

internal static class Loading
{
    public static async Task<TestHost<TModule>> AtLevelAsync<TModule>(string level, Action<TestHostSetup>? configure = null)
        where TModule : MgrModule
    {
        var manifest = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(manifest, $$"""{"name": "a", "language": "dotnet", "level": "{{level}}"}""");
            return await TestHost.StartAsync<TModule>(setup =>
            {
                setup.Manifest = manifest;
                configure?.Invoke(setup);
            });
        }
        finally
        {
            File.Delete(manifest);
        }
    }

    public static async Task FailsAsync<TModule>(string message, Action<TestHostSetup>? setup = null)
        where TModule : MgrModule
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(() => TestHost.StartAsync<TModule>(setup));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }
}
