using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>Configures the serializer to read back everything that <see cref="WriteContract"/> writes.</summary>
internal static class ReadContract
{
    public static JsonSerializerOptions Options { get; } = Create(usesModuleConverters: true);

    public static JsonSerializerOptions WithoutModuleConverters { get; } = Create(usesModuleConverters: false);

    /// <summary>A property with a private setter or none is written, so it must not be lost.</summary>
    /// <returns>Null for a computed property.</returns>
    public static Action<object, object?>? SetterOf(PropertyInfo property)
    {
        if (property.SetMethod is { } setter)
        {
            return (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        }

        var field = property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", BindingFlags.NonPublic | BindingFlags.Instance);
        return field is null ? null : field.SetValue;
    }

    /// <summary>The same forms of values, but only the setters and constructors that the serializer itself would use.</summary>
    public static JsonSerializerOptions CreateForRequests()
    {
        var options = Create(static contract => Adjust(contract, usesModuleConverters: true, isTrusted: false), explains: true);
        options.PropertyNameCaseInsensitive = true;
        return options;
    }

    private static JsonSerializerOptions Create(bool usesModuleConverters)
    {
        var options = Create(contract => Adjust(contract, usesModuleConverters, isTrusted: true));
        options.Converters.Add(new ConstructorConverter(usesModuleConverters));
        return options;
    }

    private static JsonSerializerOptions Create(Action<JsonTypeInfo> adjust, bool explains = false) => new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals | JsonNumberHandling.AllowReadingFromString,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        AllowOutOfOrderMetadataProperties = true,
        Converters = { new ScalarConverter(explains), new CopiedCollectionConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { InheritedAttributes.Apply, adjust } },
    };

    private static void Adjust(JsonTypeInfo contract, bool usesModuleConverters, bool isTrusted)
    {
        foreach (var member in contract.Properties)
        {
            if (!usesModuleConverters)
            {
                member.CustomConverter = null;
            }

            var mayBeOmitted = member.Get is null || member.ShouldSerialize is not null || member.AssociatedParameter?.IsNullable == true;
            var isDemanded = !isTrusted && member.AttributeProvider?.IsDefined(typeof(RequiredMemberAttribute), inherit: false) == true;
            if (mayBeOmitted && !isDemanded && member.AttributeProvider?.IsDefined(typeof(JsonRequiredAttribute), inherit: false) != true)
            {
                member.IsRequired = false;
            }

            switch (member)
            {
                case { AssociatedParameter: { IsNullable: false, DefaultValue: string fallback } }:
                    member.CustomConverter ??= new DefaultText(fallback);
                    break;
                case { AssociatedParameter.HasDefaultValue: true, PropertyType.IsValueType: false }:
                    member.IsSetNullable = true;
                    break;
                case { AssociatedParameter: null, Get: not null, Set: null, AttributeProvider: PropertyInfo property } when isTrusted:
                    member.Set = SetterOf(property);
                    member.IsSetNullable = member.IsGetNullable;
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>Reads null as the default of a parameter that is not nullable.</summary>
    private sealed class DefaultText(string fallback) : ReadingConverter<string>
    {
        public override bool HandleNull => true;

        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() ?? fallback;
    }
}
