using System.Net;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>One parameter of a command or remote method: its name outside, and how its value is made.</summary>
internal sealed class MethodArgument
{
    private readonly ParameterInfo _parameter;
    private readonly Type? _itemType;
    private readonly Type _valueType;
    private readonly bool _hasValidation;

    public MethodArgument(ParameterInfo parameter, NullabilityInfoContext nullability, Type context)
    {
        _parameter = parameter;
        _hasValidation = FrameworkTypes.HasValidation(parameter);
        IsContext = parameter.ParameterType == context;
        Attribute = parameter.GetCustomAttribute<ArgumentAttribute>();
        Name = Attribute?.Name ?? SnakeCase.Of(parameter.Name!);
        var type = parameter.ParameterType;
        _itemType = type.IsArray ? type.GetElementType()
            : type.IsGenericType
                && (type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>) || type.GetGenericTypeDefinition() == typeof(IEnumerable<>))
                ? type.GetGenericArguments()[0]
                : null;
        _valueType = _itemType ?? Nullable.GetUnderlyingType(type) ?? type;
        IsRequired = !parameter.HasDefaultValue && Nullable.GetUnderlyingType(type) is null
            && nullability.Create(parameter).WriteState != NullabilityState.Nullable;
    }

    /// <summary>The name that a client sends, and that errors show. A route can have another one than a command.</summary>
    public string Name { get; set; }

    public ArgumentAttribute? Attribute { get; }

    public bool IsRequired { get; }

    public string ParameterName => _parameter.Name!;

    public ParameterInfo Parameter => _parameter;

    /// <summary>The type without Nullable, or the type of the items of a list.</summary>
    public Type ScalarType => _valueType;

    /// <summary>Converts a text to a type that only a route can take. It returns null for an invalid text.</summary>
    public Func<string, object?>? Parser { get; set; }

    public bool IsList => _itemType is not null;

    public bool IsSecret => Attribute?.Secret == true;

    public bool CanBeText => ValueConversion.ArgumentType(_valueType) is not null;

    public bool IsInjected => IsToken || IsContext;

    private bool IsToken => _parameter.ParameterType == typeof(CancellationToken);

    private bool IsContext { get; }

    /// <summary>Ceph's declaration of the argument: <c>name=person,type=CephString,req=false</c>.</summary>
    public string Declaration()
    {
        var type = Attribute?.Type ?? (Attribute?.Choices is null ? ValueConversion.ArgumentType(_valueType) : "CephChoices")
            ?? throw new ModuleCallException(
                -ErrorCode.Invalid,
                $"{Where()} has type {TypeName.Of(_parameter.ParameterType)}, which is not supported for a command argument; "
                    + $"use string, bool, {ValueConversion.NumberTypes}, Guid, IPAddress, an enum, or an array of these.");
        var text = $"name={Name},type={type}";
        var choices = Attribute?.Choices ?? (_valueType.IsEnum ? ValueConversion.EnumChoices(_valueType) : null);
        text += choices is null ? "" : $",strings={choices}";
        text += Attribute?.Range is { } range ? $",range={range}" : "";
        text += _itemType is null ? "" : ",n=N";
        return text + (IsRequired ? "" : ",req=false");
    }

    /// <exception cref="CommandException">The value is missing or invalid.</exception>
    public object? Bind(JsonNode? given, object? context, MgrModule module, CancellationToken cancellationToken)
    {
        var value = Value(given, context, cancellationToken);
        if (given is not null || value is null) // A default may be out of range, such as 0 for no limit.
        {
            Validate(value, module);
        }

        return value;
    }

    private object? Value(JsonNode? given, object? context, CancellationToken cancellationToken)
    {
        if (IsToken)
        {
            return cancellationToken;
        }

        if (IsContext)
        {
            return context;
        }

        if (given is null)
        {
            return !IsRequired || _parameter.HasDefaultValue
                ? Default()
                : throw new CommandException(ErrorCode.Invalid, $"missing required parameter {Name}");
        }

        if (_parameter.ParameterType.IsAssignableFrom(given.GetType()) && typeof(JsonNode).IsAssignableFrom(_parameter.ParameterType))
        {
            return given;
        }

        if (_valueType == typeof(JsonElement))
        {
            return JsonElement.Parse(given.ToJsonString());
        }

        return _itemType is null ? Scalar(given) : List(given, _itemType);
    }

    public void Validate(object? value, MgrModule module)
    {
        if (_hasValidation)
        {
            InputValidation.CheckArgument(value, _parameter, Name, module);
        }
    }

    private Array List(JsonNode given, Type itemType)
    {
        var items = given is JsonArray list ? list.ToArray() : [given];
        var values = Array.CreateInstance(itemType, items.Length);
        for (var i = 0; i < items.Length; i++)
        {
            values.SetValue(Scalar(items[i]), i);
        }

        return values;
    }

    private object? Scalar(JsonNode? given)
    {
        var text = ValueConversion.ScalarText(given);
        if (text is not null && ValueConversion.TryConvert(text, _valueType, out var value))
        {
            return value;
        }

        return (text is null ? null : Parser?.Invoke(text))
            ?? throw new CommandException(ErrorCode.Invalid, $"{Name}: {Shown(given)} is not {Expected()}");
    }

    private string Shown(JsonNode? given) => IsSecret ? "the secret value" : given?.ToJsonString() ?? "null";

    private string Expected() => _valueType switch
    {
        _ when Parser is not null => $"a valid {_valueType.Name}",
        _ when _valueType == typeof(string) => "a string",
        _ when _valueType == typeof(bool) => "true or false",
        _ when _valueType == typeof(Guid) => "a UUID",
        _ when _valueType == typeof(IPAddress) => "an IP address",
        { IsEnum: true } => "one of " + ValueConversion.EnumChoices(_valueType).Replace("|", ", ", StringComparison.Ordinal),
        _ when _valueType == typeof(double) || _valueType == typeof(float) => "a number",
        _ => $"a whole number that fits {_valueType.Name}",
    };

    public object? Default()
    {
        var type = _parameter.ParameterType;
        var value = _parameter.HasDefaultValue ? _parameter.DefaultValue : null;
        if (value is not null && _valueType.IsEnum)
        {
            return Enum.ToObject(_valueType, value);
        }

        return value ?? (type.IsValueType ? Activator.CreateInstance(type) : null);
    }

    private string Where() => $"{_parameter.Member.DeclaringType?.Name}.{_parameter.Member.Name}: parameter {_parameter.Name}";
}
