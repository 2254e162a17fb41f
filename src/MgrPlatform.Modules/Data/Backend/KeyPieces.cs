using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>
/// Stores values that are larger than one key of the monitors, as the keys <c>PREFIX/UPLOAD/0</c>, <c>PREFIX/UPLOAD/1</c> and so on.
/// </summary>
/// <param name="prefix">It is outside <c>mgr/</c>, so that no manager caches the pieces.</param>
internal sealed class KeyPieces(IModuleBackend backend, TimeProvider time, string prefix)
{
    private const int MaxPieceSize = 64 * 1024; // Ceph's default of mon_config_key_max_entry_size.
    private const int MinPieceSize = 1024;
    private const int AtOnce = 32; // mgrp's monitors commit them together.

    /// <summary>The store has no compare-and-swap: a younger upload may be in progress at a manager that has replaced this one.</summary>
    public static readonly TimeSpan Abandoned = TimeSpan.FromHours(1);

    /// <summary>For writes that should share a commit.</summary>
    public static ParallelOptions Together(CancellationToken token) =>
        new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = token };

    /// <summary>A unique name that begins with the time.</summary>
    public string NewUpload() => $"{time.GetUtcNow().ToUnixTimeSeconds()}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    /// <returns>The number of pieces.</returns>
    public Task<int> WriteAsync(string upload, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        WriteAsync(upload, [bytes], cancellationToken);

    /// <param name="parts">The value in parts of any size. They are read while the pieces are sent, so few are in memory at once.</param>
    /// <returns>The number of pieces.</returns>
    public async Task<int> WriteAsync(string upload, IEnumerable<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken)
    {
        var size = MaxPieceSize;
        var pieces = 0;
        foreach (var batch in Join(parts, MaxPieceSize * AtOnce))
        {
            var (first, done) = (pieces, 0);
            while (first == 0 && done == 0)
            {
                try
                {
                    await WritePieceAsync(0, cancellationToken);
                    done = 1;
                }
                catch (CommandException error) when (error.Errno == Errno.FileTooBig && size > MinPieceSize)
                {
                    size /= 2; // The monitors' limit is their option, which a manager does not see.
                }
            }

            var count = (batch.Length + size - 1) / size;
            await Parallel.ForAsync(done, count, Together(cancellationToken), WritePieceAsync);
            pieces += count;

            async ValueTask WritePieceAsync(int piece, CancellationToken token) => await backend.KeyAsync(
                "set", $"{prefix}{upload}/{first + piece}", batch[(piece * size)..Math.Min(batch.Length, (piece + 1) * size)], token);
        }

        return pieces;
    }

    public async Task ReadAsync(string upload, int pieces, Stream target, long maxBytes, CancellationToken cancellationToken)
    {
        for (var piece = 0; piece < pieces && target.Length < maxBytes; piece++)
        {
            var bytes = await backend.KeyAsync("get", $"{prefix}{upload}/{piece}", default, cancellationToken);
            await target.WriteAsync(bytes, cancellationToken);
        }
    }

    /// <summary>The most bytes that so many pieces can hold.</summary>
    public static long CapacityOf(int pieces) => (long)pieces * MaxPieceSize;

    /// <summary>Whether the monitors accept a single value of this length. Only an attempt can tell.</summary>
    public async Task<bool> FitsInOneKeyAsync(int length, CancellationToken cancellationToken)
    {
        if (length <= MinPieceSize)
        {
            return true;
        }

        var key = $"{prefix}{NewUpload()}/0";
        try
        {
            await backend.KeyAsync("set", key, new byte[length], cancellationToken);
        }
        catch (CommandException error) when (error.Errno == Errno.FileTooBig)
        {
            return false;
        }

        await backend.KeyAsync("rm", key, default, cancellationToken);
        return true;
    }

    /// <summary>The keys of the pieces, by upload.</summary>
    /// <param name="upload">Null lists all uploads.</param>
    public async Task<ILookup<string, string>> ListAsync(string? upload, CancellationToken cancellationToken)
    {
        // 'config-key ls' takes no prefix, so it would list every module's keys. A dump has only the length of a binary value.
        var command = new JsonObject { ["prefix"] = "config-key dump", ["key"] = upload is null ? prefix : $"{prefix}{upload}/" };
        var listed = await backend.AskMonitorsAsync(command, default, cancellationToken);
        return JsonNode.Parse(listed.Span)!.AsObject().Select(static pair => pair.Key)
            .Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .ToLookup(key => key[prefix.Length..].Split('/')[0]);
    }

    /// <summary>The upload began so long ago that no manager is still writing it.</summary>
    public bool IsAbandoned(string upload) =>
        long.TryParse(upload.Split('-')[0], out var begun) && begun < (time.GetUtcNow() - Abandoned).ToUnixTimeSeconds();

    public Task RemoveAsync(IEnumerable<string> keys, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(keys, Together(cancellationToken), async (key, token) => await backend.KeyAsync("rm", key, default, token));

    /// <summary>The same bytes in parts of the given size. Only the last one is shorter.</summary>
    private static IEnumerable<ReadOnlyMemory<byte>> Join(IEnumerable<ReadOnlyMemory<byte>> parts, int size)
    {
        ArrayBufferWriter<byte> batch = new();
        foreach (var part in parts)
        {
            for (var rest = part; !rest.IsEmpty;)
            {
                var count = Math.Min(rest.Length, size - batch.WrittenCount);
                batch.Write(rest.Span[..count]);
                rest = rest[count..];
                if (batch.WrittenCount == size)
                {
                    yield return batch.WrittenMemory;
                    batch = new ArrayBufferWriter<byte>(size);
                }
            }
        }

        if (batch.WrittenCount > 0)
        {
            yield return batch.WrittenMemory;
        }
    }
}
