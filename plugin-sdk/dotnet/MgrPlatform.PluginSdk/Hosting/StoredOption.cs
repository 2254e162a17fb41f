using System.Text.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>An option's stored text, with the host's normalized text for each type where that differs.</summary>
internal sealed record StoredOption(string Text, IReadOnlyDictionary<string, string> Normalized)
{
    /// <summary>The options in a message of the host.</summary>
    public static IEnumerable<KeyValuePair<string, StoredOption>> Read(JsonElement parameters, string member)
    {
        var normalized = Replies.Member(parameters, "normalized");
        foreach (var (name, text) in Replies.Pairs(parameters, member))
        {
            var forms = normalized is { } all ? Replies.Pairs(all, name) : [];
            yield return KeyValuePair.Create(name, new StoredOption(text, forms.ToDictionary(StringComparer.Ordinal)));
        }
    }

    public string TextFor(string type) => Normalized.GetValueOrDefault(type, Text);
}
