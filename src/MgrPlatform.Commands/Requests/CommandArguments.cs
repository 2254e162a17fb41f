using System.Globalization;
using System.Text;
using System.Text.Json;

namespace MgrPlatform.Commands;

/// <summary>
/// The JSON arguments of a command, as the client sent them. Like Ceph's, the getters accept a number as a number or a string,
/// and a list as a list or a single value. They throw <see cref="CommandException"/> (EINVAL) for anything else.
/// </summary>
public sealed class CommandArguments
{
    private readonly SortedDictionary<string, JsonElement> _values = new(StringComparer.Ordinal);

    private CommandArguments(JsonElement root)
    {
        foreach (var member in root.EnumerateObject())
        {
            _values[member.Name] = member.Value.Clone();
            Strings(member.Name); // An unpaired surrogate must fail now, and not in a handler.
        }
    }

    /// <summary>The command's prefix, such as <c>osd pool set</c>.</summary>
    public string Prefix => Find("prefix") ?? "";

    public IReadOnlyCollection<string> Names => _values.Keys;

    /// <exception cref="CommandException">The text is not a JSON object, or a string in it has an unpaired surrogate.</exception>
    public static CommandArguments Parse(string text)
    {
        try
        {
            // Text after the object is ignored, as in Ceph.
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text), new JsonReaderOptions { MaxDepth = 16 });
            using var document = JsonDocument.ParseValue(ref reader);
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? new CommandArguments(document.RootElement)
                : throw new CommandException(Errno.Invalid, "unparseable JSON " + text);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new CommandException(Errno.Invalid, "unparseable JSON " + text);
        }
    }

    public bool Has(string name) => _values.ContainsKey(name);

    /// <summary>Returns an argument as text, or null if it was not sent.</summary>
    public string? Find(string name) => _values.TryGetValue(name, out var value) ? Text(value) : null;

    public string String(string name) => Find(name) ?? throw Missing(name);

    public string String(string name, string fallback) => Find(name) ?? fallback;

    public long? FindInteger(string name)
    {
        if (!_values.TryGetValue(name, out var value))
        {
            return null;
        }

        if (value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number))
        {
            return number;
        }

        if (long.TryParse(Text(value), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number))
        {
            return number;
        }

        throw Wrong(name, "an integer");
    }

    public long Integer(string name) => FindInteger(name) ?? throw Missing(name);

    public double? FindReal(string name)
    {
        if (!_values.TryGetValue(name, out var value))
        {
            return null;
        }

        return double.TryParse(Text(value), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number)
            ? number
            : throw Wrong(name, "a number");
    }

    public double Real(string name) => FindReal(name) ?? throw Missing(name);

    /// <summary>True for JSON's <c>true</c>, and for the string that old clients send for a flag, such as <c>--force</c>.</summary>
    public bool Flag(string name) =>
        _values.TryGetValue(name, out var value)
        && (value.ValueKind == JsonValueKind.True
            || (value.ValueKind == JsonValueKind.String && Text(value) is not ("false" or "no" or "0" or "")));

    /// <summary>Returns a list argument, which is empty if it was not sent.</summary>
    public string[] Strings(string name)
    {
        if (!_values.TryGetValue(name, out var value))
        {
            return [];
        }

        if (value.ValueKind == JsonValueKind.Array)
        {
            return [.. value.EnumerateArray().Select(Text)];
        }

        return [Text(value)];
    }

    /// <summary>
    /// Returns the declared arguments as the handler reads them, for caps that constrain arguments. Each pair in <c>caps</c> becomes
    /// a separate argument such as <c>caps_mon</c>. The bootstrap profiles constrain those, to limit the keys that they can create.
    /// </summary>
    public IReadOnlyDictionary<string, string> ToTexts(CommandDeclaration command)
    {
        var texts = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, isList) in command.DeclaredArguments().Where(argument => Has(argument.Name)))
        {
            var words = isList ? Strings(name) : [String(name)];
            if (name != "caps" || words.Length % 2 != 0)
            {
                texts[name] = string.Join(' ', words);
                continue;
            }

            for (var i = 0; i < words.Length; i += 2)
            {
                texts[$"caps_{words[i]}"] = words[i + 1];
            }
        }

        return texts;
    }

    private static string Text(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        _ => value.GetRawText(),
    };

    private static CommandException Missing(string name) => new(Errno.Invalid, $"missing required parameter {name}");

    private static CommandException Wrong(string name, string what) =>
        new(Errno.Invalid, $"bad or missing field '{name}': expected {what}");
}
