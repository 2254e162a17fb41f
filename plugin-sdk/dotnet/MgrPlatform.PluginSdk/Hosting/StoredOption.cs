using System.Text.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>An option's stored text, with the host's normalized text for each type where that differs.</summary>
/// <param name="Key">The option's name, which may begin with a manager's name and a slash.</param>
/// <param name="Text">The stored text.</param>
/// <param name="Normalized">By type.</param>
/// <param name="Problem">The host's message if the option's declaration does not allow the text.</param>
internal sealed record StoredOption(string Key, string Text, IReadOnlyDictionary<string, string> Normalized, string? Problem)
{
    /// <summary>The options in a message of the host.</summary>
    public static IEnumerable<KeyValuePair<string, StoredOption>> Read(JsonElement parameters, string member)
    {
        var normalized = Replies.Member(parameters, "normalized");
        var invalid = Replies.Member(parameters, "invalid");
        foreach (var (name, text) in Replies.Pairs(parameters, member))
        {
            var forms = normalized is { } all ? Replies.Pairs(all, name) : [];
            var problem = invalid is { } problems ? Replies.Text(problems, name) : null;
            yield return KeyValuePair.Create(name, new StoredOption(name, text, forms.ToDictionary(StringComparer.Ordinal), problem));
        }
    }

    public string TextFor(string type) => Normalized.GetValueOrDefault(type, Text);
}
