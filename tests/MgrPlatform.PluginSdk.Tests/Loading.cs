using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

internal static class Loading
{
    public static async Task FailsAsync<TModule>(string message, Action<TestHostSetup>? setup = null)
        where TModule : MgrModule
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(() => TestHost.StartAsync<TModule>(setup));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }
}
