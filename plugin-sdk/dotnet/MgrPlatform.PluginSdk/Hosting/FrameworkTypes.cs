using System.Reflection;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Recognizes types by name, so that a module that does not use them does not load their assemblies.</summary>
internal static class FrameworkTypes
{
    public static bool IsHttpResult(Type type) => Is(type, "Microsoft.AspNetCore.Http.IResult");

    public static bool DeclaresResponse(Type attribute) => Is(attribute, "Microsoft.AspNetCore.Mvc.ProducesResponseTypeAttribute");

    public static bool HasValidation(ParameterInfo parameter) => parameter.CustomAttributes.Any(IsValidation);

    public static bool HasValidation(PropertyInfo property) => property.CustomAttributes.Any(IsValidation);

    /// <summary>Whether the method, the method that it overrides, or the module's class has <c>[Authorize]</c>.</summary>
    public static bool HasAuthorization(MethodInfo method) =>
        IsAuthorized(method) || IsAuthorized(method.GetBaseDefinition()) || IsAuthorized(method.ReflectedType);

    public static bool Is(Type? type, string fullName) =>
        type is not null && (type.FullName == fullName || type.GetInterface(fullName) is not null || Is(type.BaseType, fullName));

    /// <summary>Also true for a module's own filter, which derives from a type of ASP.NET Core or implements one.</summary>
    public static bool IsOfAspNet(Type? type) =>
        type is not null && (IsIn(type, "Microsoft.AspNetCore") || IsOfAspNet(type.BaseType) || type.GetInterfaces().Any(IsOfAspNet));

    public static bool IsIn(Type type, string space) => $"{type.Namespace}.".StartsWith($"{space}.", StringComparison.Ordinal);

    private static bool IsAuthorized(MemberInfo? member) => member is not null
        && (member.CustomAttributes.Any(static found => Is(found.AttributeType, "Microsoft.AspNetCore.Authorization.IAuthorizeData"))
            || IsAuthorized((member as Type)?.BaseType));

    private static bool IsValidation(CustomAttributeData attribute) =>
        Is(attribute.AttributeType, "System.ComponentModel.DataAnnotations.ValidationAttribute");
}
