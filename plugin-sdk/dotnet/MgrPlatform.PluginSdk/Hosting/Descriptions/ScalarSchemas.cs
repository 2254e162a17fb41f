using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.Descriptions;

/// <summary>Describes the values that the serializer reads or writes as a whole, and those in a URL or a header.</summary>
internal sealed class ScalarSchemas(JsonSerializerOptions options, bool isInput)
{
    private readonly JsonSerializerOptions _strict = new(options) { NumberHandling = JsonNumberHandling.Strict, ReferenceHandler = null };

    /// <summary>The form of <see cref="ScalarJson"/> and <see cref="ValueConversion"/>. Any other type is parsed from a text.</summary>
    public static JsonObject InOwnForm(Type type)
    {
        var kind = Type.GetTypeCode(type) switch
        {
            _ when type.IsEnum => "string",
            TypeCode.Boolean => "boolean",
            >= TypeCode.SByte and <= TypeCode.UInt64 => "integer",
            TypeCode.Single or TypeCode.Double or TypeCode.Decimal => "number",
            _ => type == typeof(TimeSpan) ? "number" : "string",
        };
        var schema = new JsonObject { ["type"] = kind };
        if (type.IsEnum && !type.IsDefined(typeof(FlagsAttribute), inherit: false))
        {
            schema["enum"] = ProtocolJson.From(Enum.GetNames(type).Select(SnakeCase.Of));
        }
        else if (FormatOf(type) is { } format)
        {
            schema["format"] = format;
        }

        return WithLowestValue(schema, type);
    }

    /// <param name="type">The type. It can be Nullable only if there is a converter.</param>
    /// <param name="converter">A member's own converter.</param>
    /// <param name="numbers">The handling that applies to the value.</param>
    public JsonObject Of(Type type, JsonConverter? converter, JsonNumberHandling numbers)
    {
        var hasOwnForm = converter is null && ScalarJson.HasOwnForm(type)
            && options.GetConverter(type).GetType().Assembly == typeof(ScalarSchemas).Assembly;
        var schema = hasOwnForm ? InOwnForm(type) : Export(type, converter);
        var kind = $"{schema["type"]}";
        if (kind is "integer" or "number" && FormatOf(type) is { } format)
        {
            schema["format"] = format;
        }

        if (isInput)
        {
            return WithLowestValue(schema, type);
        }

        if (type == typeof(DateTime))
        {
            schema.Remove("format"); // One of an unspecified kind is written without the offset that the format demands.
        }

        if (kind is "integer" or "number" && !hasOwnForm && !type.IsEnum && numbers.HasFlag(JsonNumberHandling.WriteAsString))
        {
            return new JsonObject { ["type"] = "string" };
        }

        if (type == typeof(ulong))
        {
            // Kiota reads "uint64" as 32 bits, and "int64" has only half of the range.
            return new JsonObject { ["type"] = "number", ["format"] = "decimal", ["multipleOf"] = 1 };
        }

        // Generators make a double of this form. Of an "anyOf", they make a class that cannot read a number.
        var canBeInfinite = kind == "number" && (type == typeof(double) || type == typeof(float) || type == typeof(Half));
        return canBeInfinite && numbers.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals)
            ? new() { ["type"] = new JsonArray("number", "string"), ["format"] = "double", ["pattern"] = "^(?:NaN|-?Infinity)$" }
            : schema;
    }

    /// <summary>In a request, a ulong is an integer and not a decimal, which a client may write as 5.0.</summary>
    private static JsonObject WithLowestValue(JsonObject schema, Type type)
    {
        if (type == typeof(ulong) || type == typeof(uint))
        {
            schema["minimum"] = 0;
        }

        return schema;
    }

    private static string? FormatOf(Type type) => type.FullName switch
    {
        "System.Int32" => "int32",
        "System.Decimal" => "decimal",
        "System.Guid" => "uuid",
        "System.DateOnly" => "date",
        "System.DateTime" or "System.DateTimeOffset" => "date-time",
        _ => null,
    };

    /// <summary>The exporter allows any value for a converter that it does not know.</summary>
    private JsonObject Export(Type type, JsonConverter? converter)
    {
        var exporting = _strict;
        if (converter is not null)
        {
            exporting = new JsonSerializerOptions(_strict);
            exporting.Converters.Insert(0, converter);
        }

        try
        {
            var settings = new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true };
            return exporting.GetJsonSchemaAsNode(type, settings) as JsonObject ?? [];
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException)
        {
            return [];
        }
    }
}
