using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Finds handlers that compile but would give a wrong result. Each fails <c>check</c>, but not the load.</summary>
internal sealed class SignatureCheck
{
    private const int MaxTypesPerResult = 200; // A generic type can refer to ever larger instances of itself.
    private const BindingFlags PublicMembers = BindingFlags.Public | BindingFlags.Instance;

    // Types and not instances, because constructing an attribute a second time makes the runtime generate code, which is slow.
    private static readonly Type[] Roles =
    [
        typeof(ModuleCommandAttribute), typeof(ModuleRouteAttribute), typeof(RemoteMethodAttribute), typeof(JobAttribute),
        typeof(ScheduleAttribute), typeof(ModuleMountAttribute),
    ];

    private readonly RouteTable _routes;

    public SignatureCheck(Type module, RouteTable routes)
    {
        _routes = routes;
        try
        {
            Inspect(module);
        }
        catch (Exception error) when (error is IOException or TypeLoadException or AmbiguousMatchException)
        {
            Warnings = [$"the signatures of {module.Name} cannot be checked: {error.Message}"];
        }
    }

    public List<string> Warnings { get; } = [];

    private void Inspect(Type module)
    {
        foreach (var method in module.GetMethods(MethodCall.AllMethods))
        {
            foreach (var role in Array.FindAll(Roles, role => method.IsDefined(role, inherit: true)))
            {
                if ((FindIgnoredAttribute(method) ?? FindResultProblem(method, role)) is { } problem)
                {
                    Warnings.Add($"{module.Name}.{method.Name} {problem}.");
                    break;
                }

                if ((FindFilter(method) ?? FindFilter(method.GetBaseDefinition()) ?? FindFilter(module)) is { } filter)
                {
                    Warnings.Add($"{module.Name}.{method.Name} has {filter.Name}, which is ignored; check it in code.");
                }
            }
        }

        foreach (var option in module.GetProperties(PublicMembers | BindingFlags.NonPublic))
        {
            if (option.IsDefined(typeof(ModuleOptionAttribute)) && FrameworkTypes.HasValidation(option))
            {
                Warnings.Add($"{module.Name}.{option.Name} is an option, so its validation attribute is ignored; use Min, Max or Allowed.");
            }
        }
    }

    /// <summary>Finds an attribute that extends ASP.NET Core, or that is inherited.</summary>
    private static Type? FindFilter(MemberInfo member)
    {
        foreach (var attribute in member.CustomAttributes)
        {
            if (FrameworkTypes.IsOfAspNet(attribute.AttributeType) && !FrameworkTypes.DeclaresResponse(attribute.AttributeType))
            {
                return attribute.AttributeType;
            }
        }

        return member is Type { BaseType: { } parent } && parent != typeof(MgrModule) ? FindFilter(parent) : null;
    }

    private string? FindIgnoredAttribute(MethodInfo method) => method.GetParameters()
        .SelectMany(parameter => parameter.CustomAttributes.Where(attribute => !_routes.Applies(parameter, attribute.AttributeType)))
        .Concat(method.CustomAttributes)
        .Concat(method.ReflectedType!.CustomAttributes)
        .Where(static attribute => FrameworkTypes.IsIn(attribute.AttributeType, "Microsoft.AspNetCore") && !ChangesNothing(attribute))
        .Select(static attribute => $"has {attribute.AttributeType.Name}, which is ignored; use Permission, [Argument] or RouteRequest")
        .FirstOrDefault();

    private static bool ChangesNothing(CustomAttributeData attribute) => FrameworkTypes.DeclaresResponse(attribute.AttributeType)
        || attribute is { AttributeType.Name: "FromQueryAttribute" or "FromRouteAttribute", NamedArguments.Count: 0 };

    private string? FindResultProblem(MethodInfo method, Type role)
    {
        var type = method.ReturnType;
        if (type == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute)))
        {
            return "is async void, so it replies before it has finished; make it return a Task";
        }

        if (IsTask(type))
        {
            type = type.GenericTypeArguments is [var result] ? result : typeof(void);
        }

        return role.Name switch
        {
            _ when type == typeof(void) => null,
            nameof(ModuleMountAttribute) => null,
            _ when type is { Namespace: "Microsoft.FSharp.Control", Name: "FSharpAsync`1" } =>
                "returns an F# async, whose code never runs; use task instead",
            nameof(ScheduleAttribute) when method.IsDefined(typeof(IteratorStateMachineAttribute)) =>
                "is an iterator, so its code never runs",
            nameof(ScheduleAttribute) when !IsTask(type) => null,
            nameof(JobAttribute) =>
                type.IsAssignableFrom(typeof(JobStep)) ? null : $"returns {NameOf(type)}, which is ignored; return a JobStep",
            nameof(ModuleCommandAttribute) or nameof(ModuleRouteAttribute) when type == typeof(Action<Utf8JsonWriter>) => null,
            nameof(ModuleRouteAttribute) when type == typeof(RouteResponse) || FrameworkTypes.IsHttpResult(type) => null,
            nameof(ModuleRouteAttribute) when type.IsAssignableTo(typeof(Stream)) => null,
            _ => FindJsonProblem(AsyncSequence.ItemTypeOf(type) ?? type, []),
        };
    }

    private static string? FindJsonProblem(Type type, HashSet<Type> seen)
    {
        if (type.IsPrimitive || type.IsEnum || type == typeof(string) || !seen.Add(type) || seen.Count > MaxTypesPerResult
            || type.IsDefined(typeof(JsonConverterAttribute)))
        {
            return null;
        }

        return Explain(type) is { } reason
            ? $"returns {NameOf(type)}, {reason}"
            : PartsOf(type).Select(part => FindJsonProblem(part, seen)).FirstOrDefault(static problem => problem is not null);
    }

    private static string? Explain(Type type) => type switch
    {
        _ when type == typeof(RouteResponse) || FrameworkTypes.IsHttpResult(type) =>
            "which works only as the whole result of a route; return the value, or throw a CommandException",
        _ when FrameworkTypes.Is(type, "Microsoft.AspNetCore.Mvc.IActionResult")
            || FrameworkTypes.Is(type, "Microsoft.AspNetCore.Mvc.Infrastructure.IConvertToActionResult")
            || type.FullName == "System.Net.Http.HttpResponseMessage" => "whose status is ignored; return an IResult from a route",
        _ when IsTask(type) || AsyncSequence.ItemTypeOf(type) is not null => "which is not awaited inside a result; await it first",
        _ when type.IsAssignableTo(typeof(Stream)) => "which is read only as the whole result of a route; return a byte array",
        _ when type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(MemberInfo)) || type.IsAssignableTo(typeof(Exception))
            || type.FullName is "System.Numerics.BigInteger" or "System.Text.StringBuilder" =>
            "which has no JSON form; return a string or a record",
        { IsArray: true } when type.GetArrayRank() > 1 => "which loses its dimensions; return an array of arrays",
        _ when IsModuleObject(type) && type.GetFields(PublicMembers).FirstOrDefault(IsLeftOut) is { } field =>
            $"whose field {field.Name} is left out; make it a property, or add [JsonInclude] or [JsonIgnore]",
        _ => null,
    };

    private static IEnumerable<Type> PartsOf(Type type) => type switch
    {
        { IsArray: true } => [type.GetElementType()!],
        _ when type.Assembly == typeof(MgrModule).Assembly => [],
        _ when IsModuleObject(type) => type.GetProperties(PublicMembers)
            .Where(static property => !InheritedAttributes.IsIgnored(property) && !property.IsDefined(typeof(JsonConverterAttribute)))
            .Select(static property => property.PropertyType),
        _ => type.GenericTypeArguments,
    };

    private static bool IsLeftOut(FieldInfo field) =>
        !field.IsDefined(typeof(JsonIncludeAttribute)) && !field.IsDefined(typeof(JsonIgnoreAttribute));

    private static bool IsModuleObject(Type type) => !FrameworkTypes.IsIn(type, "System") && !type.IsAssignableTo(typeof(IEnumerable));

    private static bool IsTask(Type type) => type.IsAssignableTo(typeof(Task)) || type == typeof(ValueTask)
        || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ValueTask<>));

    private static string NameOf(Type type) => type.Name.Split('`')[0];
}
