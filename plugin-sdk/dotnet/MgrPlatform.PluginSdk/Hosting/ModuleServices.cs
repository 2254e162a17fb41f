using System.Reflection;
using System.Runtime.CompilerServices;
using MgrPlatform.PluginSdk.Hosting.Requests;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The service container of a module that registers or takes services. No other module loads its assemblies.</summary>
internal sealed class ModuleServices : IAsyncDisposable
{
    private const string ConfigureMethod = ConfigureServicesMethod.Name;
    private const int MaxErrorLength = 1000;

    private readonly Type _type;
    private readonly ServiceProvider _provider;
    private readonly bool _configuresJson;
    private readonly IServiceCollection _services;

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
                .AddProvider(new ModuleLoggerProvider(log))
                .SetMinimumLevel(LogLevel.Trace) // The option log_level decides.
                .AddFilter("System.Net.Http.HttpClient", LogLevel.Warning)); // It logs each URL, which can hold a token.
        type.GetMethod(ConfigureMethod, MethodCall.AllMethods & ~BindingFlags.Instance, [typeof(IServiceCollection)])
            ?.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [services], null);
        ((Action<IServiceCollection>?)overrides)?.Invoke(services);
        if (services.Any(static service => service.ServiceType.FullName == "Microsoft.Extensions.Hosting.IHostedService"))
        {
            Warnings.Add($"{type.Name} registers an IHostedService, which is never started; use ServeAsync or a schedule.");
        }

        OptionsSources = [.. services.Select(static service => service.ImplementationInstance).OfType<OptionsSource>().Distinct()];
        Warnings.AddRange(ServiceCheck.FindIgnored(type, services, OptionsSources));
        _configuresJson = services.Any(ServiceCheck.ConfiguresJson);
        Notes.AddRange(ServiceCheck.FindMeters(type, services));
        _services = services;
        _provider = services.BuildServiceProvider(validateScopes: true);
    }

    public List<string> Warnings { get; } = [];

    public List<string> Notes { get; } = [];

    public List<OptionsSource> OptionsSources { get; }

    /// <summary>Null if the routes use the SDK's JSON.</summary>
    public ConfiguredJson? Json => _configuresJson ? field ??= new ConfiguredJson(_provider) : null;

    [MethodImpl(MethodImplOptions.NoInlining)] // A precompiled caller would load the container's assemblies for every module.
    public bool Has(Type type, object? key) => _provider.GetRequiredService<IServiceProviderIsKeyedService>().IsKeyedService(type, key);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public RequestServices BeginRequest() => new(_provider);

    /// <summary>Lets the container of a mounted application follow the module's options.</summary>
    public void ShareOptions(IServiceCollection services) => OptionsSources.ForEach(source => source.Share(_provider, services));

    /// <summary>Constructs the singletons that have a metric, because the host must know all metrics when the module loads.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void FindMetrics(MetricDiscovery discovery)
    {
        foreach (var service in _services.OrderBy(static service => service.Lifetime))
        {
            var type = ServiceCheck.ImplementationOf(service);
            if (!MetricDiscovery.IsMetric(type) && MetricDiscovery.FindMetricField(type) is null)
            {
                continue;
            }

            if (service.Lifetime != ServiceLifetime.Singleton || service.ServiceType.IsGenericTypeDefinition)
            {
                discovery.CheckShortLived(type);
                continue;
            }

            foreach (var instance in _provider.GetKeyedServices(service.ServiceType, service.ServiceKey).OfType<object>())
            {
                discovery.Search(instance);
            }
        }
    }

    /// <summary>Runs the validators of ValidateOnStart.</summary>
    /// <returns>Why the module must not start, or null.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public string? FindInvalidOptions()
    {
        try
        {
            foreach (var validator in _provider.GetServices<IAsyncStartupValidator>())
            {
                // Like the constructor, a validator runs within the deadline of the load or the start.
                validator.ValidateAsync(CancellationToken.None).GetAwaiter().GetResult();
            }

            return null;
        }
        catch (Exception error) when (error is OptionsValidationException or AggregateException)
        {
            return $"ValidateOnStart keeps the module from starting: {error.Message[..Math.Min(error.Message.Length, MaxErrorLength)]}";
        }
    }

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
}
