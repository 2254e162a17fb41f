using MgrPlatform.PluginSdk.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk;

/// <summary>Registrations for a module's <c>ConfigureServices</c> method.</summary>
public static class ModuleServiceExtensions
{
    /// <summary>
    /// Declares the properties of a class that have <see cref="ModuleOptionAttribute"/> as options of the module.
    /// <c>IOptionsMonitor&lt;T&gt;</c> has their current values, and <c>IOptions&lt;T&gt;</c> those of its first use.
    /// </summary>
    /// <typeparam name="T">The class. The initial values of its properties are the defaults.</typeparam>
    /// <param name="services">The module's services.</param>
    /// <returns>A builder, for example for validation.</returns>
    public static OptionsBuilder<T> AddModuleOptions<T>(this IServiceCollection services)
        where T : class, new()
    {
        if (services.Any(static service => service.ImplementationInstance is Source<T>))
        {
            return services.AddOptions<T>();
        }

        var source = new Source<T>();
        services.AddSingleton<OptionsSource>(source);
        services.AddSingleton<IOptionsChangeTokenSource<T>>(source);
        return services.AddOptions<T>().Configure<ModuleHost>(static (options, host) =>
        {
            if (OptionTable.Of(options).Apply(host.Options) is { } problem)
            {
                throw new OptionsValidationException(Options.DefaultName, typeof(T), [problem]);
            }
        });
    }

    private sealed class Source<T>() : OptionsSource(new T()), IOptionsChangeTokenSource<T>
        where T : class, new()
    {
        public string Name => Options.DefaultName;

        public override void Share(IServiceProvider module, IServiceCollection other) =>
            other.AddSingleton(module.GetRequiredService<IOptionsFactory<T>>()).AddSingleton<IOptionsChangeTokenSource<T>>(this);
    }
}
