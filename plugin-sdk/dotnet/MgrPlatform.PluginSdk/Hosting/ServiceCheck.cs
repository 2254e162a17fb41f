using System.Reflection;
using MgrPlatform.PluginSdk.Hosting.Requests;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Finds the registrations in a module's container that have no effect.</summary>
internal static class ServiceCheck
{
    private const int MaxNamed = 5;

    /// <summary>The parts of ASP.NET Core that a module can use without a request pipeline.</summary>
    private static readonly string[] Libraries = ["Components", "DataProtection", "Identity", "SignalR.Client", "StaticFiles"];

    /// <summary>AddProblemDetails also configures the options, but its caller has not asked for other JSON.</summary>
    public static bool ConfiguresJson(ServiceDescriptor service) => SubjectOf(service).FullName == ConfiguredJson.OptionsType
        && !(service.ImplementationType is { } type && FrameworkTypes.IsIn(type, "Microsoft.AspNetCore"));

    public static IEnumerable<string> FindIgnored(Type module, IServiceCollection services, List<OptionsSource> sources)
    {
        if (services.Select(SubjectOf).Where(NeedsPipeline).Select(static type => type.FullName).Distinct().ToList() is [_, ..] names)
        {
            yield return $"{module.Name} registers parts of ASP.NET Core, which its routes do not use: "
                + $"{string.Join(", ", names.Take(MaxNamed))}; remove them. For JSON, use ConfigureHttpJsonOptions.";
        }

        foreach (var source in sources)
        {
            var type = source.Prototype.GetType();
            if (!type.GetRuntimeProperties().Any(static property => Attribute.IsDefined(property, typeof(ModuleOptionAttribute))))
            {
                yield return $"{type.Name} has no option; add [ModuleOption] to each property that an operator may set.";
            }

            var validator = typeof(IValidateOptions<>).MakeGenericType(type);
            if (type.GetProperties().Any(FrameworkTypes.HasValidation) && !services.Any(service => service.ServiceType == validator))
            {
                yield return $"{type.Name} has validation attributes, which are ignored; call ValidateDataAnnotations, or use Min and Max.";
            }
        }
    }

    /// <summary>For a factory, only the type of the service is known.</summary>
    public static Type ImplementationOf(ServiceDescriptor service) => (service.IsKeyedService
        ? service.KeyedImplementationType ?? service.KeyedImplementationInstance?.GetType()
        : service.ImplementationType ?? service.ImplementationInstance?.GetType()) ?? service.ServiceType;

    /// <summary>This is not a mistake if the module has an exporter of its own.</summary>
    public static IEnumerable<string> FindMeters(Type module, IServiceCollection services) =>
        from type in services.Select(ImplementationOf).Where(type => type.Assembly == module.Assembly).Distinct()
        where type.GetConstructors().SelectMany(static constructor => constructor.GetParameters())
            .Any(static parameter => parameter.ParameterType.FullName == "System.Diagnostics.Metrics.IMeterFactory")
        select $"{type.Name} takes an IMeterFactory, whose instruments mgrp does not export; use CounterMetric or GaugeMetric.";

    /// <summary>The type of the service, or of the options that it configures.</summary>
    private static Type SubjectOf(ServiceDescriptor service) =>
        service.ServiceType is { Namespace: "Microsoft.Extensions.Options", GenericTypeArguments: [var options] }
            ? options
            : service.ServiceType;

    private static bool NeedsPipeline(Type type) =>
        FrameworkTypes.IsIn(type, "Microsoft.AspNetCore") && type is { IsPublic: true, IsGenericType: false }
        && type.FullName != ConfiguredJson.OptionsType
        && !Libraries.Any(library => FrameworkTypes.IsIn(type, $"Microsoft.AspNetCore.{library}"));
}
