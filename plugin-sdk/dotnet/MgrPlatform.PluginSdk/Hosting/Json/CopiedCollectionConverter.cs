using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>Reads a collection that the serializer cannot fill, such as a ReadOnlyCollection, with its copy constructor.</summary>
internal sealed class CopiedCollectionConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsAssignableTo(typeof(IEnumerable)) && typeToConvert.GenericTypeArguments.Length is 1 or 2
        && !typeToConvert.IsDefined(typeof(JsonConverterAttribute)) && !CanBeFilled(typeToConvert)
        && FindConstructor(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(typeToConvert))!;

    /// <returns>The array or dictionary that is read in the place of the type; null if the type has another converter.</returns>
    public static Type? FindSource(JsonTypeInfo contract) =>
        contract.Converter.GetType().DeclaringType == typeof(CopiedCollectionConverter) ? SourceOf(contract.Type) : null;

    private static bool CanBeFilled(Type type) =>
        type.GetConstructor(Type.EmptyTypes) is not null && type.GetInterface(typeof(ICollection<>).Name) is not null;

    private static Type SourceOf(Type type) =>
        type.GenericTypeArguments is [var item] ? item.MakeArrayType() : typeof(Dictionary<,>).MakeGenericType(type.GenericTypeArguments);

    private static ConstructorInfo? FindConstructor(Type type)
    {
        var isSet = type.GetGenericTypeDefinition() == typeof(IReadOnlySet<>);
        var concrete = isSet ? typeof(HashSet<>).MakeGenericType(type.GenericTypeArguments) : type;
        return concrete.GetConstructors()
            .FirstOrDefault(constructor => constructor.GetParameters() is [var only] && SourceOf(type).IsAssignableTo(only.ParameterType));
    }

    private sealed class Typed<T> : ReadingConverter<T>
    {
        private readonly ConstructorInfo _constructor = FindConstructor(typeof(T))!;

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var source = JsonSerializer.Deserialize(ref reader, SourceOf(typeof(T)), options) ?? throw new JsonException();
            var kind = typeof(T).GetGenericTypeDefinition();
            if (kind == typeof(Stack<>) || kind == typeof(ConcurrentStack<>))
            {
                Array.Reverse((Array)source); // A stack is written from its top.
            }

            return (T)_constructor.Invoke([source]);
        }
    }
}
