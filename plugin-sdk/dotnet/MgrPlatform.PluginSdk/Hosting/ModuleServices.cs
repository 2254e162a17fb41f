using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The service container of a module whose constructor has parameters. No other module loads its assemblies.</summary>
internal sealed class ModuleServices : IAsyncDisposable
{
    private const string ConfigureMethod = "ConfigureServices";

    private readonly Type _type;
    private readonly ServiceProvider _provider;

    /// <param name="type">The module's class.</param>
    /// <param name="host">Its host.</param>
    /// <param name="log">Its log.</param>
    /// <param name="overrides">A test's registrations, untyped so that the caller does not load IServiceCollection.</param>
    public ModuleServices(Type type, ModuleHost host, LogBatch log, Delegate? overrides)
    {
        _type = type;
        var services = new ServiceCollection()
            .AddSingleton(type)
            .AddSingleton(host)
            .AddSingleton(host.Time)
            .AddSingleton(log.Logger(host.Identity.Module))
            .AddLogging(logging => logging
                .AddProvider(new LoggerProvider(log))
                .SetMinimumLevel(LogLevel.Trace) // The option log_level decides.
                .AddFilter("System.Net.Http.HttpClient", LogLevel.Warning)); // It logs each URL, which can hold a token.
        type.GetMethod(ConfigureMethod, MethodCall.AllMethods & ~BindingFlags.Instance, [typeof(IServiceCollection)])
            ?.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [services], null);
        ((Action<IServiceCollection>?)overrides)?.Invoke(services);
        if (services.Any(static service => service.ServiceType.FullName == "Microsoft.Extensions.Hosting.IHostedService"))
        {
            Warnings = [$"{type.Name} registers an IHostedService, which is never started; use ServeAsync or a schedule."];
        }

        _provider = services.BuildServiceProvider(validateScopes: true);
    }

    public IReadOnlyList<string> Warnings { get; } = [];

    public MgrModule CreateModule()
    {
        var registered = _provider.GetRequiredService<IServiceProviderIsService>();
        var parameters = _type.GetConstructors() is [var only] ? only.GetParameters() : [];
        var missing = parameters.FirstOrDefault(parameter => !parameter.HasDefaultValue
            && !parameter.IsDefined(typeof(FromKeyedServicesAttribute)) && !registered.IsService(parameter.ParameterType));
        var isInstanceMethod = _type.GetMember(ConfigureMethod, MethodCall.AllMethods & ~BindingFlags.Static).Length > 0;
        var remedy = isInstanceMethod
            ? $"make {ConfigureMethod} static"
            : $"register it in 'public static void {ConfigureMethod}(IServiceCollection services)'";
        return missing is null ? (MgrModule)_provider.GetRequiredService(_type) : throw new ModuleCallException(
            -ErrorCode.Invalid,
            $"the constructor of {_type.Name} needs the service {missing.ParameterType.Name}; {remedy}.");
    }

    public ValueTask DisposeAsync() => _provider.DisposeAsync();

    private sealed class LoggerProvider(LogBatch log) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => log.Logger(categoryName);

        public void Dispose()
        {
        }
    }
}
