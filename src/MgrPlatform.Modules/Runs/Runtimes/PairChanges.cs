using System.Text.Json;
using MgrPlatform.Modules.Data.Options;
using Change = System.Collections.Generic.KeyValuePair<string, string?>;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>Sends the <c>options</c> and <c>store</c> notifications.</summary>
internal static class PairChanges
{
    public const string Options = "options";
    public const string Store = "store";

    // JSON can need six bytes for a character, and a message has 16 MiB. The largest transaction must fit into one batch.
    private const int MaxBatchCharacters = 2 * 1024 * 1024;

    /// <summary>Uses as many messages as it needs. A run that misses a change would keep a stale value, so it is killed.</summary>
    /// <param name="changes">Names without the module's prefix. A null value is a removal.</param>
    /// <param name="options">The options that the runner has declared, if it must be notified of invalid values.</param>
    public static void Send(IRunner runner, string method, IEnumerable<Change> changes, OptionTable? options = null)
    {
        try
        {
            foreach (var batch in Batches(changes))
            {
                runner.Notify(method, writer => Write(writer, method, batch, options));
            }
        }
        catch (Exception error)
        {
            runner.Kill($"a change of its {method} could not be delivered: {error.Message}");
        }
    }

    private static IEnumerable<List<Change>> Batches(IEnumerable<Change> changes)
    {
        List<Change> batch = [];
        var characters = 0;
        foreach (var change in changes)
        {
            var length = change.Key.Length + (change.Value?.Length ?? 0) + 1;
            if (batch.Count > 0 && characters + length > MaxBatchCharacters)
            {
                yield return batch;
                (batch, characters) = ([], 0);
            }

            batch.Add(change);
            characters += length;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private static void Write(Utf8JsonWriter writer, string method, List<Change> changes, OptionTable? options)
    {
        var set = changes.FindAll(static change => change.Value is not null);
        writer.WriteStartObject("set");
        foreach (var (name, value) in set)
        {
            writer.WriteString(name, value);
        }

        writer.WriteEndObject();
        writer.WriteStartArray("removed");
        foreach (var (name, _) in changes.Where(static change => change.Value is null))
        {
            writer.WriteStringValue(name);
        }

        writer.WriteEndArray();
        if (method == Options)
        {
            NormalizedOptions.Write(writer, set!);
            WriteInvalid(writer, [.. set.Select(change => options?.CheckStored(change.Key, change.Value!)).OfType<InvalidOption>()]);
        }
    }

    private static void WriteInvalid(Utf8JsonWriter writer, List<InvalidOption> invalid)
    {
        if (invalid.Count > 0)
        {
            writer.WriteStartObject("invalid");
            invalid.ForEach(option => writer.WriteString(option.Name, option.Problem));
            writer.WriteEndObject();
        }
    }
}
