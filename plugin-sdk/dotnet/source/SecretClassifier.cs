using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform;

/// <summary>Recognizes undeclared secrets by the name of an option, argument or command.</summary>
internal static partial class SecretClassifier
{
    private const int MaxValues = 16;

    /// <summary>The level for masking: the value is not logged, displayed or returned to a read-only key.</summary>
    public static bool MayBeSecret(string name) => SecretPart().IsMatch(name);

    /// <summary>The level for denying a module a value that it may need. Words in the name are separated by underscores.</summary>
    public static bool IsSecret(string name) => SecretLastWord().IsMatch(name);

    /// <summary>
    /// Whether an argument may be logged: it looks like names or numbers, and neither the command's name nor the argument's suggests
    /// a secret.
    /// </summary>
    public static bool IsHarmless(string prefix, string name, JsonNode? value)
    {
        var values = value is JsonArray list ? [.. list] : new[] { value };
        var words = $"{prefix} {name}";
        return !MayBeSecret(words) && !TakesArbitraryText().IsMatch(words)
            && values.Length <= MaxValues && values.All(static one => one is JsonValue && IsPlain(one.ToString()));
    }

    /// <summary>A short name, path or number.</summary>
    public static bool IsPlain(string text) => Plain().IsMatch(text);

    [GeneratedRegex(@"^[\w./*-]{0,64}\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"value|header|inject|\bval\b", RegexOptions.IgnoreCase)]
    private static partial Regex TakesArbitraryText();

    [GeneratedRegex(@"(?i)pass|secret|key|token|cred|cert|auth|login|user|community|pwd?\b")]
    private static partial Regex SecretPart();

    // Not names such as mon_scrub_max_keys and rocksdb_bloom_bits_per_key, which are numbers.
    [GeneratedRegex(@"(?i)(^|[_/])(password|passwd|passphrase|secret|token|credentials?|(?<!per_)key|encryption_keys)\z")]
    private static partial Regex SecretLastWord();
}
