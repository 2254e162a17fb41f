using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>A record that was looked up. A missing one has neither a value nor a problem.</summary>
/// <param name="Problem">Why it cannot be read. It never quotes the stored text, which may be a secret.</param>
/// <param name="IsNewer">A later release wrote it.</param>
internal readonly record struct Stored<T>(T? Value, string? Problem = null, bool IsNewer = false)
    where T : class
{
    public bool Exists => Value is not null || Problem is not null;
}

/// <summary>The host's records of one kind: the keys below a prefix. Anyone with write access to the monitors can edit them.</summary>
internal abstract class RecordSet(string prefix)
{
    public string Prefix => prefix;

    /// <summary>What the host does when a record cannot be read, and the remedy. The health check shows it.</summary>
    /// <remarks>It may contain <c>{key}</c>, and <c>{module}</c> and <c>{item}</c> for the first two parts of the name.</remarks>
    public required string Fallback { get; init; }

    /// <summary>Which names are of this kind, if another kind has the same prefix.</summary>
    public Func<string, bool> Includes { get; init; } = static _ => true;

    /// <summary>The names are <c>MODULE</c> or <c>MODULE/…</c>, and <c>module purge</c> deletes a module's records.</summary>
    public bool IsPurged { get; init; }

    public IEnumerable<string> Names(KeySnapshot keys) => keys.Below(prefix).Select(static pair => pair.Key).Where(Includes);

    public IEnumerable<string> NamesOf(KeySnapshot keys, string module) => keys.Below(prefix + module)
        .Where(static rest => rest.Key is "" or ['/', ..])
        .Select(rest => module + rest.Key)
        .Where(Includes);

    /// <summary>The <see cref="Fallback"/> of one record, with a command that can be pasted.</summary>
    public string FallbackOf(string name)
    {
        var parts = name.Split('/');
        return Fallback
            .Replace("{key}", ShellWords.Quote(prefix + name), StringComparison.Ordinal)
            .Replace("{module}", ShellWords.Quote(parts[0]), StringComparison.Ordinal)
            .Replace("{item}", ShellWords.Quote(parts.ElementAtOrDefault(1) ?? ""), StringComparison.Ordinal);
    }

    public abstract string? FindProblem(KeySnapshot keys, string name);

    public Task RemoveAsync(IClusterStore store, string name, CancellationToken cancellationToken) =>
        store.SetStoreAsync(prefix + name, null, cancellationToken);

    /// <summary>The keys of earlier terms go first, so that an interruption brings no older version of a record back.</summary>
    public async Task RemoveAllAsync(IClusterStore store, string module, CancellationToken cancellationToken)
    {
        // The names are sorted as text, so a stable sort by length puts the numbers of the terms in order.
        foreach (var name in NamesOf(store.Store, module).OrderBy(static name => name.Length))
        {
            await RemoveAsync(store, name, cancellationToken);
        }
    }
}

/// <inheritdoc cref="RecordSet"/>
/// <remarks>It has no state. The caller chooses between the manager's copy of the keys and a fresh read.</remarks>
internal sealed class RecordSet<T>(string prefix, Func<string, Stored<T>> decode, Func<T, string> encode) : RecordSet(prefix)
    where T : class
{
    private const string Damaged = "is damaged";

    /// <summary>For JSON objects that have their format number in the member <c>format</c>.</summary>
    /// <param name="newestFormat">The type also reads the later formats up to this one.</param>
    public RecordSet(string prefix, int format, JsonTypeInfo<T> type, int? newestFormat = null)
        : this(prefix, json => DecodeJson(json, format, newestFormat ?? format, type), record => JsonSerializer.Serialize(record, type))
    {
    }

    /// <summary>Checks a decoded record and its name for values that its users could not handle.</summary>
    public Func<string, T, bool> IsValid { get; init; } = static (_, _) => true;

    public string Encode(T record) => encode(record);

    public Stored<T> Find(KeySnapshot keys, string name)
    {
        var stored = keys.TryGetValue(Prefix + name, out var text) ? decode(text) : default;
        if (stored.Value is { } record && !IsValid(name, record))
        {
            stored = new Stored<T>(null, Damaged);
        }

        return stored.Problem is null ? stored : stored with { Problem = $"the config-key {Prefix}{name} {stored.Problem}" };
    }

    /// <summary>The readable records whose names begin with <paramref name="start"/>, by the rest of their names.</summary>
    public IEnumerable<(string Name, T Record)> List(KeySnapshot keys, string start = "")
    {
        foreach (var (name, _) in keys.Below(Prefix + start))
        {
            if (Includes(start + name) && Find(keys, start + name).Value is { } record)
            {
                yield return (name, record);
            }
        }
    }

    public override string? FindProblem(KeySnapshot keys, string name) => Find(keys, name).Problem;

    /// <param name="record">Null removes it.</param>
    public Task PutAsync(IClusterStore store, string name, T? record, CancellationToken cancellationToken) =>
        store.SetStoreAsync(Prefix + name, record is null ? null : encode(record), cancellationToken);

    private static Stored<T> DecodeJson(string json, int oldest, int format, JsonTypeInfo<T> type)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
            using var document = JsonDocument.Parse(json, options);
            var found = document.RootElement.GetProperty("format").GetInt32();
            return found >= oldest && found <= format
                ? new Stored<T>(JsonSerializer.Deserialize(json, type))
                : new Stored<T>(null, $"has format {found}, but this mgrp reads format {format}; upgrade mgrp", IsNewer: true);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return new Stored<T>(null, Damaged);
        }
    }
}
