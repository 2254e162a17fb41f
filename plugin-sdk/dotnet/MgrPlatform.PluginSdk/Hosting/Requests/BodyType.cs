using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Finds what keeps a type from being bound as its author expects.</summary>
internal static class BodyType
{
    private const int MaxTypes = 200; // A generic type can refer to ever larger instances of itself.
    private const BindingFlags PublicMembers = BindingFlags.Public | BindingFlags.Instance;

    /// <param name="route">A route with a body.</param>
    /// <param name="json">What reads the body.</param>
    /// <param name="mistakes">Receives the members that are not bound as their attributes suggest.</param>
    /// <exception cref="ModuleCallException">No request can give a value of the type.</exception>
    public static void Check(RouteBinding route, RequestJson json, List<string> mistakes)
    {
        try
        {
            Check(json.ContractOf(route.Body!.Type), json, [], mistakes);
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException)
        {
            throw route.Call.Invalid($"cannot read '{route.Body!.Argument.ParameterName}' from the body: {error.Message}");
        }
    }

    /// <returns>Why no request can give a value of the type, or null.</returns>
    public static string? FindProblem(JsonTypeInfo contract) => contract switch
    {
        { Kind: not JsonTypeInfoKind.Object } or { PolymorphismOptions: not null } => null,
        { CreateObject: null, ConstructorAttributeProvider: null } or { Type.IsAbstract: true } =>
            $"{contract.Type.Name} cannot be constructed; give it one public constructor, or register it as a service",
        _ when contract.Properties.Any(static member => member.IsExtensionData || BodyNames.IsInput(member)) => null,
        _ when contract.Type.GetFields(PublicMembers).Length > 0 || (contract.Type.IsValueType && contract.Properties.Count > 0) =>
            $"{contract.Type.Name} has no property that a request can set; use a record, or add [JsonConstructor]",
        _ => null,
    };

    private static void Check(JsonTypeInfo contract, RequestJson json, HashSet<Type> seen, List<string> mistakes)
    {
        if (seen.Count >= MaxTypes || !seen.Add(contract.Type))
        {
            return;
        }

        if (FindProblem(contract) is { } problem)
        {
            throw new NotSupportedException(problem);
        }

        mistakes.AddRange(FindMistakes(contract));
        var members = contract.Properties.Where(static member => member.CustomConverter is null && BodyNames.IsInput(member));
        Type?[] parts =
        [
            contract.ElementType ?? CopiedCollectionConverter.FindSource(contract),
            .. members.Select(static member => member.PropertyType),
            .. contract.PolymorphismOptions?.DerivedTypes.Select(static derived => derived.DerivedType) ?? [],
        ];
        foreach (var part in parts.OfType<Type>())
        {
            Check(json.ContractOf(part), json, seen, mistakes);
        }
    }

    private static IEnumerable<string> FindMistakes(JsonTypeInfo contract)
    {
        foreach (var member in contract.Properties)
        {
            object[] attributes =
            [
                .. member.AttributeProvider?.GetCustomAttributes(inherit: true) ?? [],
                .. member.AssociatedParameter?.AttributeProvider?.GetCustomAttributes(inherit: true) ?? [],
            ];
            if (BodyNames.IsInput(member) && Array.Find(attributes, IsForAnotherBinder) is { } ignored)
            {
                yield return $"{contract.Type.Name}.{(member.AttributeProvider as MemberInfo)?.Name} has {ignored.GetType().Name}, "
                    + "which is ignored in a request's body; use the attributes of System.Text.Json.";
            }
        }

        foreach (var field in contract.Kind == JsonTypeInfoKind.Object ? contract.Type.GetFields(PublicMembers) : [])
        {
            if (!contract.Options.IncludeFields && !field.IsDefined(typeof(JsonIncludeAttribute))
                && !field.IsDefined(typeof(JsonIgnoreAttribute)))
            {
                yield return $"{contract.Type.Name}.{field.Name} is a field, which a request does not set; "
                    + "make it a property, or add [JsonInclude] or [JsonIgnore].";
            }
        }
    }

    private static bool IsForAnotherBinder(object attribute) => FrameworkTypes.IsOfAspNet(attribute.GetType())
        || attribute.GetType().FullName is "Newtonsoft.Json.JsonIgnoreAttribute"
            or "System.Runtime.Serialization.IgnoreDataMemberAttribute";
}
