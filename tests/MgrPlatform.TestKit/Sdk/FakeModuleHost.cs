using MgrPlatform.PluginSdk;

namespace MgrPlatform.TestKit.Sdk;

public static class FakeModuleHost
{
    /// <exception cref="ModuleCallException">The module failed to load or start.</exception>
    public static async Task<FakeModuleHost<TModule>> StartAsync<TModule>(Action<FakeHostSetup>? configure = null)
        where TModule : MgrModule
    {
        var setup = new FakeHostSetup();
        configure?.Invoke(setup);
        var host = new FakeModuleHost<TModule>(setup);
        try
        {
            await host.StartAsync();
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }
}
