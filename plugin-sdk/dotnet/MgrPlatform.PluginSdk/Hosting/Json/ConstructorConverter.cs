using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>
/// Reads a type with its longest constructor where the serializer would not: a tuple, a struct, a class with several constructors, or
/// one whose parameters differ from its properties. Modules store such types without a JsonConstructor attribute.
/// </summary>
internal sealed class ConstructorConverter(bool usesModuleConverters) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert)
    {
        var type = typeToConvert;
        if (type.Assembly == typeof(object).Assembly || type.Assembly == typeof(JsonElement).Assembly)
        {
            return type.IsValueType && type.IsAssignableTo(typeof(ITuple));
        }

        if (type.IsAbstract || type.IsAssignableTo(typeof(IEnumerable)) || ConstructorOf(type) is not { } constructor)
        {
            return false;
        }

        if (type.IsDefined(typeof(JsonConverterAttribute), inherit: false))
        {
            return !usesModuleConverters;
        }

        var parameters = constructor.GetParameters();
        return parameters.Length > 0 && !(usesModuleConverters && IsAnnotatedForSerializer(type))
            && (type.IsValueType || type.GetConstructors().Length > 1
                || parameters.Any(parameter => PropertyOf(type, parameter)?.PropertyType != parameter.ParameterType));
    }

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(typeToConvert))!;

    /// <summary>Whether the type has attributes that only the serializer's own object converter implements.</summary>
    private static bool IsAnnotatedForSerializer(Type type) =>
        IsPolymorphic(type) || type.GetInterfaces().Any(IsPolymorphic)
        || type.GetMembers(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .SelectMany(static member => member.GetCustomAttributes<JsonAttribute>())
            .Any(static attribute => attribute is not (JsonPropertyNameAttribute or JsonIgnoreAttribute or JsonPropertyOrderAttribute));

    private static bool IsPolymorphic(Type? type) =>
        type is not null && (type.IsDefined(typeof(JsonDerivedTypeAttribute)) || IsPolymorphic(type.BaseType));

    private static ConstructorInfo? ConstructorOf(Type type) =>
        type.GetConstructor(Type.EmptyTypes) ?? type.GetConstructors().MaxBy(static constructor => constructor.GetParameters().Length);

    private static IEnumerable<PropertyInfo> PropertiesOf(Type type) => type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        .Where(static property => property.GetIndexParameters().Length == 0);

    private static PropertyInfo? PropertyOf(Type type, ParameterInfo parameter) =>
        PropertiesOf(type).FirstOrDefault(property => property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));

    private sealed class Typed<T> : ReadingConverter<T>
    {
        private readonly ConstructorInfo _constructor = ConstructorOf(typeof(T))!;

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var json = reader.TokenType == JsonTokenType.StartObject ? JsonElement.ParseValue(ref reader) : throw new JsonException();
            var parameters = _constructor.GetParameters();
            object?[] arguments = [.. parameters.Select(parameter => ReadArgument(json, parameter, options))];
            var result = _constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);
            foreach (var property in PropertiesOf(typeof(T)).Except(parameters.Select(static one => PropertyOf(typeof(T), one)!)))
            {
                ReadProperty(json, result, property, options);
            }

            return (T)result;
        }

        private static object? ReadArgument(JsonElement json, ParameterInfo parameter, JsonSerializerOptions options)
        {
            var property = PropertyOf(typeof(T), parameter);
            var name = property is null ? SnakeCase.Of(parameter.Name!) : InheritedAttributes.NameOf(property);
            var isPresent = json.TryGetProperty(name, out var member);
            if (isPresent && member.Deserialize(parameter.ParameterType, options) is { } value)
            {
                return value;
            }

            var isNullable = new NullabilityInfoContext().Create(parameter).WriteState != NullabilityState.NotNull;
            if (parameter.HasDefaultValue && !(isPresent && isNullable))
            {
                return Type.Missing;
            }

            return isNullable || property?.IsDefined(typeof(JsonIgnoreAttribute)) == true ? null : throw Missing(name);
        }

        private static void ReadProperty(JsonElement json, object owner, PropertyInfo property, JsonSerializerOptions options)
        {
            if (InheritedAttributes.IsIgnored(property) || ReadContract.SetterOf(property) is not { } set)
            {
                return;
            }

            var name = InheritedAttributes.NameOf(property);
            if (json.TryGetProperty(name, out var member))
            {
                var value = member.Deserialize(property.PropertyType, options);
                var isValid = value is not null || new NullabilityInfoContext().Create(property).ReadState != NullabilityState.NotNull;
                set(owner, isValid ? value : throw Missing(name));
            }
            else if (property.IsDefined(typeof(RequiredMemberAttribute)))
            {
                throw Missing(name);
            }
        }

        private static JsonException Missing(string name) => new($"{typeof(T).Name} needs a value for '{name}'.");
    }
}
