using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A class that was registered with <see cref="ModuleServiceExtensions.AddModuleOptions"/>.</summary>
/// <param name="prototype">An instance with the default values.</param>
internal abstract class OptionsSource(object prototype)
{
    private ConfigurationReloadToken _changed = new();

    public object Prototype => prototype;

    public IChangeToken GetChangeToken() => _changed;

    /// <summary>Makes another container create the class as the module's container does, and see its changes.</summary>
    public abstract void Share(IServiceProvider module, IServiceCollection other);

    public void NotifyChanged() => Interlocked.Exchange(ref _changed, new ConfigurationReloadToken()).OnReload();
}
