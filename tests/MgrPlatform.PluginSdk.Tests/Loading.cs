using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

internal static class Loading
{
    public static async Task FailsAsync<TModule>(string message, Action<FakeHostSetup>? setup = null)
        where TModule : MgrModule
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(() => FakeModuleHost.StartAsync<TModule>(setup));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }
}
