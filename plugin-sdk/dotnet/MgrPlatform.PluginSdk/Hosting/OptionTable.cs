using System.Reflection;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The properties of a module that are options: their declarations, and their values as they change.</summary>
internal sealed class OptionTable
{
    private const string Milliseconds = "millisecs";

    private readonly List<Option> _options = [];

    /// <param name="owners">The objects whose properties are options, with their default values.</param>
    /// <param name="errors">Receives the mistakes. The table must not be applied if there are any.</param>
    public OptionTable(object[] owners, DeclarationErrors errors) => Array.ForEach(owners, owner => Add(owner, errors));

    /// <exception cref="ModuleCallException">An option is declared incorrectly.</exception>
    public static OptionTable Of(object owner)
    {
        var errors = new DeclarationErrors();
        var table = new OptionTable([owner], errors);
        errors.ThrowIfAny();
        return table;
    }

    private void Add(object owner, DeclarationErrors errors)
    {
        var properties = owner.GetType().GetProperties(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance);
        foreach (var property in properties)
        {
            if (property.GetCustomAttribute<ModuleOptionAttribute>() is not { } attribute)
            {
                continue;
            }

            var where = $"{property.DeclaringType?.Name}.{property.Name}";
            if (property.GetMethod is null || property.SetMethod is null)
            {
                errors.Add(new(-ErrorCode.Invalid, $"{where} is an option and needs a getter and a setter (private ones will do)."));
            }

            if (ValueConversion.OptionType(TypeOf(property)) is null)
            {
                errors.Add(new(
                    -ErrorCode.Invalid,
                    $"{where} has type {TypeName.Of(property.PropertyType)}, which is not supported for an option; "
                        + $"use string, bool, {ValueConversion.NumberTypes}, TimeSpan, Guid or an enum."));
            }

            // Also an invalid option is added, or a schedule that refers to it would be reported as a second mistake.
            var initial = property.GetMethod is null ? null : property.GetValue(owner);
            _options.Add(new(attribute.Name ?? SnakeCase.Of(property.Name), owner, property, attribute, initial));
        }
    }

    /// <summary>The name of the option that has this name or this property, or null.</summary>
    public string? FindName(string nameOrProperty) =>
        _options.Find(option => option.Name == nameOrProperty || option.Property.Name == nameOrProperty)?.Name;

    public JsonArray Declarations()
    {
        var list = new JsonArray();
        foreach (var (name, _, property, attribute, value) in _options)
        {
            var type = TypeOf(property);
            var allowed = attribute.Allowed.Length > 0 || !type.IsEnum ? attribute.Allowed : ValueConversion.EnumChoices(type).Split('|');
            var initial = value is TimeSpan time && attribute.Type == Milliseconds ? (long)time.TotalMilliseconds : value;
            list.Add(new JsonObject
            {
                ["name"] = name,
                ["type"] = attribute.Type ?? ValueConversion.OptionType(type),
                ["default"] = ModuleJson.From(initial),
                ["desc"] = attribute.Description,
                ["long_desc"] = attribute.LongDescription,
                ["min"] = Bound(attribute.Min, type),
                ["max"] = Bound(attribute.Max, type),
                ["enum_allowed"] = Texts(allowed),
                ["tags"] = Texts(attribute.Tags),
                ["see_also"] = Texts(attribute.SeeAlso),
                ["runtime"] = attribute.Runtime,
                ["secret"] = attribute.Secret,
            });
        }

        return list;
    }

    /// <summary>Gives every property its stored value, or its default when nothing is stored. An invalid value is not applied.</summary>
    /// <returns>The error about the first invalid value, or null. The properties must not be read after an error.</returns>
    public string? Apply(ModuleOptions stored)
    {
        string? problem = null;
        foreach (var (name, owner, property, declared, fallback) in _options)
        {
            var option = stored.FindStored(name, declared.Localized);
            var value = fallback;
            if (option is null || (option.Problem is null && TryConvert(option, TypeOf(property), declared.Type, out value)))
            {
                property.SetValue(owner, value);
            }
            else
            {
                problem ??= option.Problem ?? Describe(stored.Module, option.Key, TypeOf(property), declared.Secret);
            }
        }

        return problem;
    }

    /// <summary>The host checks the values only after the module has loaded, and does not know the range of a C# type.</summary>
    private static string Describe(string module, string key, Type type, bool isSecret)
    {
        var remedy = isSecret ? $"module secret set {module} {key} -i FILE" : $"config set mgr mgr/{module}/{key} VALUE --force";
        var expected = $"expected the type {TypeName.Of(type)}";
        return $"the option mgr/{module}/{key} has an invalid value; {expected}; correct it with 'ceph {remedy}'";
    }

    // "declared" is null if the option's type follows from the property's type.
    private static bool TryConvert(StoredOption option, Type type, string? declared, out object? value)
    {
        var text = type == typeof(string) ? option.Text : option.TextFor(declared ?? ValueConversion.OptionType(type)!);
        var isValid = ValueConversion.TryConvert(text, type, out value);
        if (value is TimeSpan seconds && declared == Milliseconds)
        {
            value = seconds / 1000;
        }

        return isValid;
    }

    private static Type TypeOf(PropertyInfo property) => Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;

    private static JsonValue? Bound(double bound, Type type) => double.IsNaN(bound) ? null
        : type == typeof(double) || type == typeof(float) || type == typeof(TimeSpan) ? JsonValue.Create(bound)
        : JsonValue.Create((long)bound);

    private static JsonArray Texts(IEnumerable<string> texts) => [.. texts.Select(static text => (JsonNode)text)];

    // A class, because the framework has no precompiled code for a list of tuples.
    private sealed record Option(string Name, object Owner, PropertyInfo Property, ModuleOptionAttribute Attribute, object? Default);
}
