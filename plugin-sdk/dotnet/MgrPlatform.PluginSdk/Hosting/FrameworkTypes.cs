using System.Reflection;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Recognizes types by name, so that a module that does not use them does not load their assemblies.</summary>
internal static class FrameworkTypes
{
    public static bool IsHttpResult(Type type) => Is(type, "Microsoft.AspNetCore.Http.IResult");

    public static bool HasValidation(ICustomAttributeProvider member) => member.GetCustomAttributes(inherit: true)
        .Any(static attribute => Is(attribute.GetType(), "System.ComponentModel.DataAnnotations.ValidationAttribute"));

    public static bool Is(Type? type, string fullName) =>
        type is not null && (type.FullName == fullName || type.GetInterface(fullName) is not null || Is(type.BaseType, fullName));

    public static bool IsIn(Type type, string space) => $"{type.Namespace}.".StartsWith($"{space}.", StringComparison.Ordinal);
}
