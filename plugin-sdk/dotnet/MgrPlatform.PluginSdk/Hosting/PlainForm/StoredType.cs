using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.PlainForm;

/// <summary>
/// Finds out whether a type's JSON differs between the two forms of stored values, which <see cref="JsonForm"/> defines: the one that
/// obeys every attribute of System.Text.Json, and the plain one that ignores most of them.
/// </summary>
internal sealed class StoredType
{
    private const int MaxTypes = 500; // A generic type can refer to ever larger instances of itself.

    // The keys are weak, so that a module can be unloaded.
    private static readonly ConditionalWeakTable<Type, StoredType> Known = [];

    private readonly HashSet<string> _extensionNames = [];

    private StoredType(Type root)
    {
        HashSet<Type> seen = [root];
        var waiting = new Queue<Type>(seen);
        while (seen.Count < MaxTypes && waiting.TryDequeue(out var type))
        {
            foreach (var part in Inspect(type).Where(seen.Add))
            {
                waiting.Enqueue(part);
            }
        }

        DependsOnForm |= waiting.Count > 0;
        HasUntypedParts = seen.Contains(typeof(object));
    }

    public bool DependsOnForm { get; private set; }

    /// <summary>A member or an item is an <c>object</c>, whose attributes are not known.</summary>
    public bool HasUntypedParts { get; }

    public static StoredType Of(Type type) => Known.GetValue(type, static root => new StoredType(root));

    /// <summary>Only the plain form writes a JsonExtensionData property under its own name.</summary>
    public bool HasNestedExtensionData(JsonNode? json) => _extensionNames.Count > 0 && json switch
    {
        JsonArray items => items.Any(HasNestedExtensionData),
        JsonObject members => members.Any(member =>
            (member.Value is null or JsonObject && _extensionNames.Contains(member.Key)) || HasNestedExtensionData(member.Value)),
        _ => false,
    };

    private static bool IsIgnoredByPlainForm(JsonAttribute attribute) =>
        attribute is not (JsonPropertyNameAttribute or JsonIgnoreAttribute { Condition: JsonIgnoreCondition.Always });

    /// <returns>The types that it consists of.</returns>
    private List<Type> Inspect(Type type)
    {
        List<Type> parts = type.IsArray ? [type.GetElementType()!] : [.. type.GenericTypeArguments];
        if (type.IsArray || FrameworkTypes.IsIn(type, "System"))
        {
            return parts;
        }

        foreach (var member in type.GetMembers(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance).Append(type))
        {
            DependsOnForm |= member.GetCustomAttributes<JsonAttribute>().Any(IsIgnoredByPlainForm);
            if (member is PropertyInfo { GetMethod.IsPublic: true } property && !InheritedAttributes.IsIgnored(property))
            {
                parts.Add(property.PropertyType);
                if (property.IsDefined(typeof(JsonExtensionDataAttribute)))
                {
                    _extensionNames.Add(InheritedAttributes.NameOf(property));
                }
            }
        }

        parts.AddRange(type.GetInterfaces());
        return type.BaseType is { } parent && parent != typeof(object) ? [.. parts, parent] : parts;
    }
}
