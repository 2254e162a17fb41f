using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>Applies the JsonPropertyName and JsonIgnore of a virtual property to its overrides, which the serializer does not.</summary>
internal static class InheritedAttributes
{
    public static string NameOf(PropertyInfo property) =>
        property.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? SnakeCase.Of(property.Name);

    public static bool IsIgnored(PropertyInfo property) =>
        property.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };

    public static void Apply(JsonTypeInfo contract)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var member in contract.Properties.ToList())
        {
            if (member.AttributeProvider is not PropertyInfo { GetMethod.IsVirtual: true } property)
            {
                continue;
            }

            member.Name = NameOf(property);
            if (IsIgnored(property) || !names.Add(member.Name))
            {
                contract.Properties.Remove(member);
            }
        }
    }
}
