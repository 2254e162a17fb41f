using System.Collections;
using System.Globalization;
using System.Net;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.PlainForm;

/// <summary>Reads <see cref="JsonForm.Plain"/>. It uses reflection, because JsonSerializer would apply its attributes.</summary>
internal sealed class PlainJsonReader
{
    private readonly NullabilityInfoContext _nullability = new();

    /// <exception cref="JsonException">The text is not JSON, or does not fit the type.</exception>
    /// <exception cref="NotSupportedException">No JSON can be read as the type.</exception>
    public static T? Read<T>(string json) => (T?)new PlainJsonReader().Read(JsonElement.Parse(json), typeof(T), "$");

    private object? Read(JsonElement json, Type declared, string path)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (json.ValueKind == JsonValueKind.Null && declared != typeof(JsonElement))
        {
            return declared.IsValueType && declared == type ? throw Mismatch(path, type) : null;
        }

        try
        {
            return ReadSimple(json, type) ?? (type.IsAssignableTo(typeof(IEnumerable))
                ? ReadCollection(json, type, path)
                : ReadObject(json, type, path));
        }
        catch (Exception error) when (error is FormatException or OverflowException or InvalidOperationException or ArgumentException)
        {
            throw Mismatch(path, type, error);
        }
    }

    /// <returns>Null if the type is a collection or an object.</returns>
    private static object? ReadSimple(JsonElement json, Type type) => type switch
    {
        _ when type == typeof(JsonElement) || type == typeof(object) => json,
        _ when type.IsAssignableTo(typeof(JsonNode)) => JsonNode.Parse(json.GetRawText()) is var node && type.IsInstanceOfType(node)
            ? node
            : throw new FormatException(),
        _ when type == typeof(string) => json.GetString(),
        _ when type == typeof(bool) => json.GetBoolean(),
        _ when type == typeof(byte[]) => json.GetBytesFromBase64(),
        _ when type == typeof(DateTimeOffset) => json.GetDateTimeOffset(),
        _ when type == typeof(DateTime) => json.GetDateTime(),
        _ when type == typeof(TimeSpan) => TimeSpan.FromSeconds(json.GetDouble()),
        _ => json.ValueKind switch
        {
            JsonValueKind.String => FromText(json.GetString()!, type),
            JsonValueKind.Number => FromText(json.GetRawText(), type),
            _ => type.IsPrimitive || type.IsEnum || type == typeof(decimal) || type == typeof(Guid) ? throw new FormatException() : null,
        },
    };

    private static object FromText(string text, Type type) => type switch
    {
        { IsEnum: true } => ScalarJson.ParseEnum(text, type),
        _ when type == typeof(Guid) => Guid.Parse(text),
        _ when type == typeof(Uri) => new Uri(text, UriKind.RelativeOrAbsolute),
        _ when type == typeof(Version) => Version.Parse(text),
        _ when type == typeof(IPAddress) => IPAddress.Parse(text),
        _ when type == typeof(DateOnly) => DateOnly.Parse(text, CultureInfo.InvariantCulture),
        _ when type == typeof(TimeOnly) => TimeOnly.Parse(text, CultureInfo.InvariantCulture),
        _ when type == typeof(DateTimeOffset) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture),
        _ when type.IsAssignableTo(typeof(IConvertible)) => Convert.ChangeType(text, type, CultureInfo.InvariantCulture),
        _ => throw new FormatException(),
    };

    private object ReadCollection(JsonElement json, Type type, string path)
    {
        var arguments = type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments();
        if (arguments is [var key, var value] && typeof(Dictionary<,>).MakeGenericType(key, value) is var dictionary)
        {
            var map = (IDictionary)Activator.CreateInstance(dictionary)!;
            foreach (var member in json.EnumerateObject())
            {
                map[FromText(member.Name, key)] = Read(member.Value, value, $"{path}.{member.Name}");
            }

            return As(type, map);
        }

        var itemType = arguments is [var only] ? only : throw Unsupported(type);
        var items = Array.CreateInstance(itemType, json.GetArrayLength());
        var index = 0;
        foreach (var item in json.EnumerateArray())
        {
            items.SetValue(Read(item, itemType, $"{path}[{index}]"), index++);
        }

        // Not the array for an interface such as IList<T>, because its Add would throw.
        Type[] candidates = [typeof(List<>), typeof(HashSet<>)];
        var concrete = candidates.Select(candidate => candidate.MakeGenericType(itemType)).FirstOrDefault(type.IsAssignableFrom);
        return As(concrete ?? type, items);
    }

    /// <summary>The collection itself, or a copy of the given type, such as a Queue or a SortedDictionary.</summary>
    private static object As(Type type, object collection)
    {
        if (type.IsInstanceOfType(collection))
        {
            return collection;
        }

        // A Stack is written from its top, so copying it would reverse it.
        var copy = type.Name.Contains("Stack`", StringComparison.Ordinal) ? null : type.GetConstructors().FirstOrDefault(
            constructor => constructor.GetParameters() is [var source] && source.ParameterType.IsInstanceOfType(collection));
        return copy?.Invoke([collection]) ?? throw Unsupported(type);
    }

    private object ReadObject(JsonElement json, Type type, string path)
    {
        var properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(static property => property.GetIndexParameters().Length == 0 && !property.IsDefined(typeof(JsonIgnoreAttribute)))
            .ToList();
        var constructor = type.GetConstructor(Type.EmptyTypes) ?? type.GetConstructors().MaxBy(static one => one.GetParameters().Length);
        if (constructor is null && !type.IsValueType)
        {
            throw Unsupported(type);
        }

        var arguments = new List<object?>();
        foreach (var parameter in constructor?.GetParameters() ?? [])
        {
            var property = properties.Find(one => one.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));
            properties.Remove(property!);
            var name = property is null ? SnakeCase.Of(parameter.Name!) : InheritedAttributes.NameOf(property);
            arguments.Add(ReadArgument(json, parameter, name, path));
        }

        var result = constructor?.Invoke(BindingFlags.DoNotWrapExceptions, null, [.. arguments], null) ?? Activator.CreateInstance(type)!;
        foreach (var property in properties)
        {
            ReadProperty(json, result, property, path);
        }

        return result;
    }

    private object? ReadArgument(JsonElement json, ParameterInfo parameter, string name, string path)
    {
        if (json.TryGetProperty(name, out var member) && Read(member, parameter.ParameterType, $"{path}.{name}") is { } value)
        {
            return value;
        }

        var isNullable = _nullability.Create(parameter).WriteState != NullabilityState.NotNull;
        var isNull = member.ValueKind == JsonValueKind.Null && isNullable;
        return parameter.HasDefaultValue && !isNull ? Type.Missing
            : isNullable ? null
            : throw new JsonException($"{path}.{name} is missing");
    }

    private void ReadProperty(JsonElement json, object owner, PropertyInfo property, string path)
    {
        var name = InheritedAttributes.NameOf(property);
        var isThere = json.TryGetProperty(name, out var member);
        if (!isThere && property.IsDefined(typeof(System.Runtime.CompilerServices.RequiredMemberAttribute)))
        {
            throw new JsonException($"{path}.{name} is missing");
        }

        // An automatic property without a setter, such as a list with an initializer, was written and must not be lost.
        var field = property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", BindingFlags.NonPublic | BindingFlags.Instance);
        if (!isThere || (property.SetMethod is null && field is null))
        {
            return;
        }

        var value = Read(member, property.PropertyType, $"{path}.{name}");
        if (value is null && _nullability.Create(property).ReadState == NullabilityState.NotNull)
        {
            throw Mismatch($"{path}.{name}", property.PropertyType);
        }

        if (property.SetMethod is { } setter)
        {
            setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        }
        else
        {
            field!.SetValue(owner, value);
        }
    }

    private static JsonException Mismatch(string path, Type type, Exception? cause = null) =>
        new($"{path} is not a valid {type.Name.Split('`')[0]}", cause);

    private static NotSupportedException Unsupported(Type type) =>
        new($"{type.Name} cannot be read from JSON; use a record, a class with a public constructor, an array, a List or a Dictionary");
}
