using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Data.Options;

/// <summary>The options of one module, its own and the four that every module has, and what values they take.</summary>
public sealed class OptionTable
{
    public const int MaxTextLength = 64 * 1024;

    private static readonly ImmutableArray<string> LogLevels = ["info", "debug", "critical", "error", "warning", ""];
    private readonly string _module;
    private readonly FrozenDictionary<string, OptionDeclaration> _byName;

    public OptionTable(string module, IEnumerable<OptionDeclaration> declarations)
    {
        _module = module;
        var own = declarations.ToImmutableArray();
        var names = own.Select(static option => option.Name).ToHashSet(StringComparer.Ordinal);
        Declarations = [.. own, .. EveryModule.Where(option => !names.Contains(option.Name))];
        _byName = Declarations.ToFrozenDictionary(static option => option.Name, StringComparer.Ordinal);
    }

    /// <summary>What Ceph adds to every module that does not declare it itself.</summary>
    public static ImmutableArray<OptionDeclaration> EveryModule { get; } =
    [
        Builtin("log_level", "str", "", LogLevels, "Lowest level that the module logs"),
        Builtin("log_to_file", "bool", false, [], "Also log to a separate file in the manager's log directory"),
        Builtin("log_to_cluster", "bool", false, [], "Also log to the cluster log"),
        Builtin("log_to_cluster_level", "str", "info", LogLevels, "Lowest level that goes to the cluster log"),
    ];

    public ImmutableArray<OptionDeclaration> Declarations { get; }

    public OptionDeclaration? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Reads a value that an operator or a module sets.</summary>
    /// <param name="error">A message with the module, option, value and allowed values; empty on success.</param>
    public OptionValue? Parse(string name, string text, out string error)
    {
        if (!_byName.TryGetValue(name, out var option))
        {
            var near = _byName.Keys.Where(known => Commands.EditDistance.Between(known, name) <= 2)
                .Order(StringComparer.Ordinal).FirstOrDefault();
            error = $"module {_module} has no option '{name}'" + (near is null ? "" : $"; did you mean '{near}'?");
            return null;
        }

        var value = text.Length <= MaxTextLength ? OptionText.Read(option.Type, text) : null;
        if (value is null || !IsWithin(option, value))
        {
            error = $"option '{name}' of module {_module} cannot be '{Shown(option, text)}'; expected {Allowed(option)}";
            return null;
        }

        error = "";
        return value;
    }

    /// <summary>Checks a value that was stored for other code, or with <c>config set --force</c>.</summary>
    /// <param name="name">It may begin with a manager's name and a slash.</param>
    /// <returns>Null if the value is valid, or if the option is not one of the module's own.</returns>
    internal InvalidOption? CheckStored(string name, string text)
    {
        if (Find(name[(name.LastIndexOf('/') + 1)..]) is not { } option || EveryModule.Any(common => common.Name == option.Name))
        {
            return null;
        }

        // Every SDK reads these words, although Ceph does not. A default may be outside the range, for example 0 for "off".
        var isValid = (option.Type == "bool" && text.ToLowerInvariant() is "yes" or "no" or "on" or "off")
            || (OptionText.Read(option.Type, text) is { } value && (IsWithin(option, value) || value.Text == Default(option.Name)?.Text));
        return isValid ? null : new InvalidOption(_module, name, Allowed(option), option.IsSecret);
    }

    /// <summary>Checks the stored value of an option that the host itself reads, by the rules of <c>config set</c>.</summary>
    internal InvalidOption? CheckForHost(string module, string name, IReadOnlyDictionary<string, string> stored) =>
        stored.TryGetValue(StoreKey.Of(module, name), out var text) && Parse(name, text, out _) is null
            ? new InvalidOption(module, name, Allowed(_byName[name]), IsSecret: false)
            : null;

    /// <summary>The declared default, or null when there is none or it is not of its type.</summary>
    public OptionValue? Default(string name) =>
        _byName.TryGetValue(name, out var option) && option.Default is { } given ? OptionText.Read(option.Type, Text(given)) : null;

    /// <summary>A warning for each declaration that contradicts itself, for the author; the module can run with them.</summary>
    public IEnumerable<string> Contradictions()
    {
        foreach (var option in Declarations)
        {
            if (option.Default is { } given && Text(given).Length > 0
                && (OptionText.Read(option.Type, Text(given)) is not { } value || !IsWithin(option, value)))
            {
                yield return $"option '{option.Name}' has the default '{Shown(option, Text(given))}'; expected {Allowed(option)}";
            }

            if (OptionTypes.IsNumber(option.Type) && option.Min is { } min && option.Max is { } max
                && Number(option, min) > Number(option, max))
            {
                yield return $"option '{option.Name}' has a min above its max, so no value is allowed";
            }
        }
    }

    private static bool IsWithin(OptionDeclaration option, OptionValue value)
    {
        if (!option.EnumAllowed.IsEmpty)
        {
            return option.EnumAllowed.Contains(value.Text);
        }

        if (!OptionTypes.IsNumber(option.Type))
        {
            return true;
        }

        var number = double.Parse(value.Text, CultureInfo.InvariantCulture);
        return (Number(option, option.Min) is not { } min || number >= min) && (Number(option, option.Max) is not { } max || number <= max);
    }

    private static double? Number(OptionDeclaration option, JsonNode? limit) =>
        limit is not null && Text(limit).Length > 0 && OptionText.Read(option.Type, Text(limit)) is { } value
            ? double.Parse(value.Text, CultureInfo.InvariantCulture)
            : null;

    private static string Allowed(OptionDeclaration option)
    {
        if (!option.EnumAllowed.IsEmpty)
        {
            return "one of " + string.Join(", ", option.EnumAllowed.Select(static word => word.Length == 0 ? "'' (empty)" : word));
        }

        var isInMib = option.Type == "uint" && option.Name.EndsWith("_mib", StringComparison.Ordinal);
        var text = isInMib ? "a whole number of MiB such as 2048" : OptionText.Describe(option.Type);
        var limits = (option.Min, option.Max) switch
        {
            ({ } min, { } max) => $", from {Text(min)} to {Text(max)}",
            ({ } min, null) => $", {Text(min)} or more",
            (null, { } max) => $", {Text(max)} or less",
            _ => "",
        };
        return text + (OptionTypes.IsNumber(option.Type) ? limits : "");
    }

    private static string Text(JsonNode node) =>
        node.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : node.ToJsonString();

    private static string Shown(OptionDeclaration option, string text)
    {
        if (option.IsSecret)
        {
            return Commands.SecretArguments.Mask;
        }

        if (text.Length <= 100)
        {
            return text;
        }

        return text[..97] + "...";
    }

    private static OptionDeclaration Builtin(string name, string type, JsonNode value, ImmutableArray<string> allowed, string help) =>
        new(name, type, value, help, "", null, null, allowed, [], [], Runtime: true);
}
