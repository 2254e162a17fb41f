using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using MgrPlatform.Modules.Data.Storage;
using Writes = System.Collections.Generic.Dictionary<string, string?>;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// The writes of a committed transaction. The monitors have no transactions, so this record is stored before the first key, and deleted
/// after the last. While it exists, the module's data is its keys with these writes applied. Its name is <c>MODULE/transaction-ID</c>.
/// </summary>
/// <param name="Writes">By key; a null value removes the key. Null if they do not fit into this record.</param>
/// <param name="Pieces">The number of <see cref="PieceRecords"/> that hold the writes instead, as JSON in base64.</param>
/// <param name="Sha256">The checksum of that JSON.</param>
internal sealed record TransactionRecord(int Format, Writes? Writes = null, int? Pieces = null, string? Sha256 = null)
{
    /// <summary>It has the prefix of <see cref="PendingChange"/>, where this format keeps 0.10.0 from starting the module.</summary>
    public const int CurrentFormat = 2;

    public const string NamePrefix = "transaction-";

    public static readonly RecordSet<TransactionRecord> Records = new("mgr/.changes/", CurrentFormat, DataJson.Default.TransactionRecord)
    {
        Includes = IsName,
        IsValid = static (_, record) => record is { Writes: not null } or { Pieces: > 0, Sha256: not null },
        Fallback = "The module does not start, because a transaction may be half stored; check its data, and remove the key",
    };

    /// <summary>Named <c>MODULE/transaction-ID/NUMBER</c>. Every manager caches them, because a standby's runs need them too.</summary>
    public static readonly RecordSet<string> PieceRecords = new("mgr/.transactions/", static text => new(text), static text => text)
    {
        Fallback = "Remove the key",
    };

    /// <summary>By the record's text. Each key of a transaction causes an event, which must not parse all of it again.</summary>
    private static readonly ConditionalWeakTable<string, Writes> Parsed = [];

    public static bool IsName(string name) => name.Contains($"/{NamePrefix}", StringComparison.Ordinal);

    /// <summary>The writes of the module's unfinished transaction; null if it has none that can be read.</summary>
    /// <remarks>There are two only if the monitors have accepted one from a manager that was already replaced.</remarks>
    public static Writes? FindWrites(KeySnapshot store, string module) => Records.NamesOf(store, module)
        .Select(name => Read(store, name))
        .Aggregate((Writes?)null, static (all, next) => all is null || next is null
            ? all ?? next
            : next.Concat(all).DistinctBy(static write => write.Key).ToDictionary());

    /// <summary>The keys as the module must see them. Only its own differ from those in <paramref name="store"/>.</summary>
    public static KeySnapshot ApplyTo(KeySnapshot store, string module) =>
        (FindWrites(store, module) ?? []).Aggregate(store, (changed, write) => changed.With(StoreKey.Of(module, write.Key), write.Value));

    /// <summary>Why the module's data cannot be known; null if it can.</summary>
    public static string? FindProblem(KeySnapshot store, string module) =>
        Records.NamesOf(store, module).FirstOrDefault(name => Read(store, name) is null) is { } unreadable
            ? "a transaction may be half stored, and "
                + (Records.FindProblem(store, unreadable) ?? $"the pieces of the config-key {Records.Prefix}{unreadable} are damaged")
                + $"; check the data, and run 'ceph config-key rm {Records.Prefix}{unreadable}'"
            : null;

    public static string ChecksumOf(ReadOnlySpan<byte> json) => Convert.ToHexStringLower(SHA256.HashData(json));

    private static Writes? Read(KeySnapshot store, string name)
    {
        var text = store[Records.Prefix + name];
        if (!Parsed.TryGetValue(text, out var writes) && Records.Find(store, name).Value is { } record
            && (writes = record.Writes ?? record.JoinPieces(store, name)) is not null)
        {
            Parsed.AddOrUpdate(text, writes);
        }

        return writes;
    }

    private Writes? JoinPieces(KeySnapshot store, string name)
    {
        var pieces = Enumerable.Range(0, Pieces!.Value).Select(number => PieceRecords.Find(store, $"{name}/{number}").Value);
        var text = string.Concat(pieces.TakeWhile(static piece => piece is not null));
        var json = Base64.IsValid(text) ? Convert.FromBase64String(text) : [];
        return ChecksumOf(json) == Sha256 ? JsonSerializer.Deserialize(json, DataJson.Default.TransactionRecord)?.Writes : null;
    }
}
