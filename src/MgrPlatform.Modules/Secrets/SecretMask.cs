using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Secrets;

/// <summary>
/// Replaces a module's secrets in text that the module produces, such as an exception that quotes a URL. It finds exact copies only.
/// Safe from any thread.
/// </summary>
/// <param name="optionValues">The current values of the module's secret options.</param>
internal sealed class SecretMask(Func<IEnumerable<string>> optionValues)
{
    /// <summary>A shorter value would be found in unrelated text, and its masks would reveal it.</summary>
    private const int ShortestValue = 4;

    private const int LongestArgument = 16 * 1024;

    /// <summary>Log lines arrive after the response, so arguments are remembered beyond their command.</summary>
    private const int MostArguments = 64;

    private ImmutableArray<string> _arguments = [];

    public void Remember(CommandDeclaration declaration, JsonObject command)
    {
        foreach (var given in declaration.SecretNames.Select(name => command[name]))
        {
            var values = given is JsonArray list ? [.. list] : new[] { given };
            foreach (var value in values.Select(static value => $"{value}").Where(static value => value.Length <= LongestArgument))
            {
                if (value.Length >= ShortestValue)
                {
                    ImmutableInterlocked.Update(ref _arguments, known => [.. known.Remove(value).TakeLast(MostArguments - 1), value]);
                }
            }
        }
    }

    public bool IsIn(JsonNode? value) => value is JsonArray list ? list.Any(IsIn) : Apply($"{value}") != $"{value}";

    public string Apply(string text)
    {
        // The longest first, because one secret may contain another.
        var secrets = optionValues().Concat(_arguments).Where(static value => value.Length >= ShortestValue);
        foreach (var secret in secrets.OrderByDescending(static value => value.Length))
        {
            text = text.Replace(secret, SecretArguments.Mask, StringComparison.Ordinal);
        }

        return text;
    }
}
