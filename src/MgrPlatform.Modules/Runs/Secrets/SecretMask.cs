using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Runs.Secrets;

/// <summary>
/// Replaces a module's secrets in text that the module produces, such as an exception that quotes a URL. It finds exact copies only.
/// Safe from any thread.
/// </summary>
/// <param name="optionValues">The current values of the module's secret options.</param>
internal sealed class SecretMask(Func<IEnumerable<string>> optionValues)
{
    /// <summary>A shorter value would be found in unrelated text, and its masks would reveal it.</summary>
    private const int MinValueLength = 4;

    private const int MaxArgumentLength = 16 * 1024;

    /// <summary>Log lines arrive after the response, so arguments are remembered beyond their command.</summary>
    private const int MaxArguments = 64;

    private ImmutableArray<string> _arguments = [];
    private ImmutableArray<string> _received = [];

    private IEnumerable<string> Values =>
        optionValues().Concat(_arguments).Concat(_received).Where(static value => value.Length >= MinValueLength);

    public void Remember(CommandDeclaration declaration, JsonObject command)
    {
        foreach (var given in declaration.SecretNames.Select(name => command[name]))
        {
            var values = given is JsonArray list ? [.. list] : new[] { given };
            foreach (var value in values.Select(static value => $"{value}").Where(static value => value.Length <= MaxArgumentLength))
            {
                if (value.Length >= MinValueLength)
                {
                    Add(ref _arguments, value);
                }
            }
        }
    }

    /// <summary>Remembers those secrets of another module that occur in the texts.</summary>
    public void Receive(SecretMask sender, IEnumerable<string> texts)
    {
        var secrets = sender.Values.ToList();
        foreach (var text in secrets.Count == 0 ? [] : texts)
        {
            foreach (var secret in secrets.FindAll(secret => text.Contains(secret, StringComparison.Ordinal)))
            {
                Add(ref _received, secret);
                secrets.Remove(secret);
            }
        }
    }

    /// <summary>Returns the same function for a stream, which gets its parts in order. Null if the sender has no secrets.</summary>
    public Action<ReadOnlyMemory<byte>>? ReceiveParts(SecretMask sender)
    {
        var overlap = sender.Values.Select(Encoding.UTF8.GetByteCount).DefaultIfEmpty().Max();
        byte[] recent = [];
        return overlap == 0 ? null : part =>
        {
            recent = [.. recent.AsSpan(Math.Max(0, recent.Length - overlap)), .. part.Span];
            Receive(sender, MessageTexts.Of(recent));
        };
    }

    public bool IsIn(JsonNode? value) => value is JsonArray list ? list.Any(IsIn) : Apply($"{value}") != $"{value}";

    public string Apply(string text)
    {
        // The longest first, because one secret may contain another.
        foreach (var secret in Values.OrderByDescending(static value => value.Length))
        {
            text = text.Replace(secret, SecretArguments.Mask, StringComparison.Ordinal);
        }

        return text;
    }

    private static void Add(ref ImmutableArray<string> values, string value) =>
        ImmutableInterlocked.Update(ref values, known => [.. known.Remove(value).TakeLast(MaxArguments - 1), value]);
}
