using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Commands;

/// <summary>Decides which arguments of a command may be logged. Not every module declares its secret arguments.</summary>
public static partial class SecretArguments
{
    /// <summary>What a log shows in place of a value.</summary>
    public const string Mask = "***";

    private const int MaxValues = 16;

    /// <summary>
    /// Whether a value may be logged: it looks like names or numbers, and neither the command's name nor the argument's suggests
    /// a secret.
    /// </summary>
    public static bool IsHarmless(string prefix, string name, JsonNode? value)
    {
        var values = value is JsonArray list ? [.. list] : new[] { value };
        var words = $"{prefix} {name}";
        return !SecretClassifier.MayBeSecret(words) && !TakesArbitraryText().IsMatch(words)
            && values.Length <= MaxValues && values.All(static one => one is JsonValue && IsPlain(one.ToString()));
    }

    /// <summary>The command has a value for an argument that its declaration marks as secret.</summary>
    public static bool AreGiven(CommandDeclaration declaration, JsonObject command) =>
        declaration.SecretNames.Any(name => command[name] is not null);

    /// <summary>A short name, path or number.</summary>
    public static bool IsPlain(string text) => Plain().IsMatch(text);

    [GeneratedRegex(@"^[\w./*-]{0,64}\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"value|header|inject|\bval\b", RegexOptions.IgnoreCase)]
    private static partial Regex TakesArbitraryText();
}
