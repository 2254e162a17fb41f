using System.Reflection;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Reads attributes such as FromQuery by name, so that a module without them does not load ASP.NET Core.</summary>
internal static class BindingAttributes
{
    private const string Metadata = "Microsoft.AspNetCore.Http.Metadata.";

    public static object? Find(ParameterInfo parameter) =>
        Array.Find(parameter.GetCustomAttributes(inherit: true), static attribute => SourceOf(attribute.GetType()) is not null);

    public static object? Read(object? attribute, string property) => attribute?.GetType().GetProperty(property)?.GetValue(attribute);

    public static ParameterSource? SourceOf(Type? attribute) => attribute switch
    {
        null => null,
        _ when FrameworkTypes.Is(attribute, Metadata + "IFromRouteMetadata") => ParameterSource.Path,
        _ when FrameworkTypes.Is(attribute, Metadata + "IFromQueryMetadata") => ParameterSource.Query,
        _ when FrameworkTypes.Is(attribute, Metadata + "IFromHeaderMetadata") => ParameterSource.Header,
        _ when FrameworkTypes.Is(attribute, Metadata + "IFromBodyMetadata") => ParameterSource.Body,
        _ when FrameworkTypes.Is(attribute, Metadata + "IFromServiceMetadata") => ParameterSource.Service,
        _ when FrameworkTypes.Is(attribute, Metadata + "IFromFormMetadata") => ParameterSource.Unsupported,
        { FullName: "Microsoft.Extensions.DependencyInjection.FromKeyedServicesAttribute" } => ParameterSource.Service,
        { FullName: "Microsoft.AspNetCore.Http.AsParametersAttribute" } => ParameterSource.Unsupported,
        _ => null,
    };
}
