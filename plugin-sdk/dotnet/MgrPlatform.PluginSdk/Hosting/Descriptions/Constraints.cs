using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.Descriptions;

/// <summary>Translates validation attributes and <c>[Description]</c> to keywords of JSON Schema.</summary>
internal static class Constraints
{
    /// <summary>A result is not validated, so its schema must not promise what these attributes ask for.</summary>
    public static List<Attribute> AttributesOf(MemberInfo? member, bool isInput) => member is PropertyInfo property
        ? [.. InputValidation.AttributesOf<Attribute>(property).Where(attribute => isInput || attribute is not ValidationAttribute)]
        : [];

    public static bool IsRequired(IEnumerable<Attribute> attributes) => attributes.OfType<RequiredAttribute>().Any();

    public static JsonObject Apply(JsonObject schema, IEnumerable<Attribute> attributes)
    {
        var kind = schema.ContainsKey("enum") ? "enum" : $"{schema["type"]}";
        foreach (var attribute in attributes)
        {
            switch (attribute, kind)
            {
                case (DescriptionAttribute text, _):
                    schema["description"] = text.Description;
                    break;
                case (RangeAttribute range, "integer" or "number"):
                    SetBound(schema, range.MinimumIsExclusive ? "exclusiveMinimum" : "minimum", range.Minimum);
                    SetBound(schema, range.MaximumIsExclusive ? "exclusiveMaximum" : "maximum", range.Maximum);
                    break;
                case (RegularExpressionAttribute expression, "string"):
                    // The attribute matches the whole text, and the keyword a part. It also accepts an empty text.
                    schema["pattern"] = $"^(?:{expression.Pattern})?$";
                    break;
                case (AllowedValuesAttribute allowed, "string" or "integer" or "enum"):
                    schema["enum"] = new JsonArray([.. allowed.Values.Select(ScalarJson.From).Where(static value => value is not null)]);
                    break;
                case (EmailAddressAttribute or UrlAttribute, "string"):
                    schema["format"] = attribute is UrlAttribute ? "uri" : "email";
                    break;
                case (RequiredAttribute { AllowEmptyStrings: false }, "string"):
                    schema["minLength"] ??= 1;
                    break;
                case (_, "string" or "array" or "object"):
                    SetLength(schema, kind switch { "string" => "Length", "array" => "Items", _ => "Properties" }, attribute);
                    break;
                default:
                    break;
            }
        }

        return schema;
    }

    /// <summary>A bound such as double.MaxValue stands for none.</summary>
    private static void SetBound(JsonObject schema, string keyword, object bound)
    {
        var culture = CultureInfo.InvariantCulture;
        if (decimal.TryParse(Convert.ToString(bound, culture), NumberStyles.Float, culture, out var number))
        {
            schema[keyword] = number;
        }
    }

    private static void SetLength(JsonObject schema, string unit, Attribute attribute)
    {
        var (least, most) = attribute switch
        {
            StringLengthAttribute text => (text.MinimumLength, text.MaximumLength),
            LengthAttribute both => (both.MinimumLength, both.MaximumLength),
            MinLengthAttribute minimum => (minimum.Length, -1),
            MaxLengthAttribute maximum => (0, maximum.Length),
            _ => (0, -1),
        };
        if (least > 0)
        {
            schema["min" + unit] = least;
        }

        if (most >= 0)
        {
            schema["max" + unit] = most;
        }
    }
}
