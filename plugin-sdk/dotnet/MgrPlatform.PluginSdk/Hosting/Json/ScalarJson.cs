using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>The JSON form of simple values. Stored data and modules' replies depend on it.</summary>
internal static class ScalarJson
{
    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>Whether the form differs from the serializer's default.</summary>
    public static bool HasOwnForm(Type type) => type.IsEnum || type.IsAssignableTo(typeof(IPAddress)) || type == typeof(Uri)
        || type == typeof(Guid) || type == typeof(TimeSpan) || type == typeof(DateTime) || type == typeof(DateTimeOffset)
        || type == typeof(DateOnly) || type == typeof(TimeOnly);

    /// <returns>Null if the value needs the serializer.</returns>
    public static JsonNode? From(object? value) => value switch
    {
        string text => text,
        bool flag => flag,
        int number => number,
        uint number => number,
        long number => number,
        ulong number => number,
        float number => From((double)number),
        double number => double.IsFinite(number) ? number : number.ToString(Invariant),
        Enum member => SnakeCase.Of(member.ToString()),
        TimeSpan span => span.TotalSeconds,
        TimeOnly time when time.Ticks % TimeSpan.TicksPerMinute == 0 => time.ToString(Invariant),
        DateTimeOffset or DateTime or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", Invariant),
        Guid or Uri or IPAddress => value.ToString(),
        _ => (JsonNode?)null,
    };

    public static string KeyOf(object? key) => key is DateOnly or TimeOnly ? (string)From(key)! : Convert.ToString(key, Invariant) ?? "";

    /// <summary>Reads a value or a dictionary's key. Earlier releases stored a date as <c>01/31/2026</c>.</summary>
    public static object Read(ref Utf8JsonReader reader, Type type)
    {
        var isKey = reader.TokenType == JsonTokenType.PropertyName;
        return type switch
        {
            { IsEnum: true } =>
                ParseEnum(reader.TokenType == JsonTokenType.Number ? reader.GetDecimal().ToString(Invariant) : Text(reader), type),
            _ when type == typeof(TimeSpan) =>
                isKey ? TimeSpan.Parse(Text(reader), Invariant) : TimeSpan.FromSeconds(reader.GetDouble()),
            _ when type == typeof(DateTime) => isKey ? DateTime.Parse(Text(reader), Invariant) : reader.GetDateTime(),
            _ when type == typeof(DateTimeOffset) => isKey ? DateTimeOffset.Parse(Text(reader), Invariant) : reader.GetDateTimeOffset(),
            _ when type == typeof(DateOnly) => DateOnly.Parse(Text(reader), Invariant),
            _ when type == typeof(TimeOnly) => TimeOnly.Parse(Text(reader), Invariant),
            _ when type == typeof(Guid) => Guid.Parse(Text(reader)),
            _ when type == typeof(Uri) => new Uri(Text(reader), UriKind.RelativeOrAbsolute),
            _ => IPAddress.Parse(Text(reader)),
        };
    }

    public static object ParseEnum(string text, Type type)
    {
        if (ValueConversion.TryConvert(text, type, out var member))
        {
            return member!;
        }

        return type.IsDefined(typeof(FlagsAttribute), inherit: false)
            ? Enum.Parse(type, text.Replace("_", "", StringComparison.Ordinal), ignoreCase: true)
            : throw new FormatException();
    }

    private static string Text(Utf8JsonReader reader) => reader.GetString() ?? throw new FormatException();
}
