using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Distribution;

/// <summary>Packages in the monitors' key-value store. The chunks are outside <c>mgr/</c>: no manager caches them.</summary>
internal sealed class PackageStore(IModuleBackend backend, TimeProvider time)
{
    internal const string PiecePrefix = "mgrp/packages/";

    private const int MaxPieceSize = 64 * 1024; // Ceph's default of mon_config_key_max_entry_size.
    private const int MinPieceSize = 1024;
    private const int AtOnce = 32; // They share a commit.

    /// <summary>The store has no compare-and-swap: a younger upload may be in progress at a manager that has replaced this one.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromHours(1);

    /// <summary>Reads from the monitors, because the local copy may be one change behind right after a failover.</summary>
    public async Task<PackageRecords> ReadAsync(CancellationToken cancellationToken) =>
        new(await backend.ReadStoreAsync(PackageRecords.Prefix, cancellationToken));

    /// <param name="installation">Null removes it.</param>
    public Task CommitAsync(string module, Installation? installation, CancellationToken cancellationToken) =>
        PackageRecords.Installations.PutAsync(backend, module, installation, cancellationToken);

    // --force: the monitors do not know yet that the standbys have it.
    public Task SetEnabledAsync(string module, bool isEnabled, CancellationToken cancellationToken) => AskAsync(
        isEnabled
            ? new JsonObject { ["prefix"] = "mgr module enable", ["module"] = module, ["force"] = "--force" }
            : new JsonObject { ["prefix"] = "mgr module disable", ["module"] = module },
        default,
        cancellationToken);

    public async Task<StoredPackage> UploadAsync(StoredPackage package, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var upload = $"{time.GetUtcNow().ToUnixTimeSeconds()}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var size = MaxPieceSize;
        while (true)
        {
            try
            {
                await WriteAsync(0, cancellationToken);
                break;
            }
            catch (CommandException error) when (error.Errno == Errno.FileTooBig && size > MinPieceSize)
            {
                size /= 2; // The monitors' limit is their option, which a manager does not see.
            }
        }

        var pieces = (bytes.Length + size - 1) / size;
        await Parallel.ForAsync(1, pieces, Together(cancellationToken), WriteAsync);
        return package with { Upload = upload, Pieces = pieces };

        async ValueTask WriteAsync(int piece, CancellationToken token) => await KeyAsync(
            "set", $"{PiecePrefix}{upload}/{piece}", bytes[(piece * size)..Math.Min(bytes.Length, (piece + 1) * size)], token);
    }

    public async Task DownloadAsync(StoredPackage package, Stream target, CancellationToken cancellationToken)
    {
        if (package.Url is { } url)
        {
            await PackageLocation.CopyAsync(PackageLocation.Parse(url), target, PackageContents.MaxPackedBytes, cancellationToken);
        }

        for (var piece = 0; piece < package.Pieces && target.Length < PackageContents.MaxStoredBytes; piece++)
        {
            var bytes = await KeyAsync("get", $"{PiecePrefix}{package.Upload}/{piece}", default, cancellationToken);
            await target.WriteAsync(bytes, cancellationToken);
        }
    }

    /// <summary>Removes the pieces of these packages, and of uploads that were cut off, unless a module has them.</summary>
    /// <param name="isOnlyChange">False when a change of another module may still be undone: its old pieces only look unused.</param>
    public async Task SweepAsync(IEnumerable<StoredPackage> packages, Func<bool> isOnlyChange, CancellationToken cancellationToken)
    {
        var keys = JsonNode.Parse((await AskAsync(new JsonObject { ["prefix"] = "config-key ls" }, default, cancellationToken)).Span)!;
        var records = await ReadAsync(cancellationToken);
        var used = records.Modules.SelectMany(module => records.Find(module)!.Packages).Select(static kept => kept.Upload).ToHashSet();
        var old = isOnlyChange() ? (time.GetUtcNow() - Abandoned).ToUnixTimeSeconds() : 0;
        var garbage =
            from key in keys.AsArray().GetValues<string>()
            where key.StartsWith(PiecePrefix, StringComparison.Ordinal)
            let upload = key[PiecePrefix.Length..].Split('/')[0]
            where !used.Contains(upload)
                && (packages.Any(given => given.Upload == upload) || (long.TryParse(upload.Split('-')[0], out var begun) && begun < old))
            select key;
        await Parallel.ForEachAsync(garbage, Together(cancellationToken), async (key, token) => await KeyAsync("rm", key, default, token));
    }

    private static ParallelOptions Together(CancellationToken token) =>
        new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = token };

    private Task<ReadOnlyMemory<byte>> KeyAsync(
        string subcommand, string key, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        AskAsync(new JsonObject { ["prefix"] = $"config-key {subcommand}", ["key"] = key }, input, cancellationToken);

    private async Task<ReadOnlyMemory<byte>> AskAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var result = await backend.SendCommandAsync(new CommandTarget("mon", ""), command, input, cancellationToken);
        return result.IsSuccess
            ? result.Output
            : throw new CommandException(-result.Code, $"the monitors refused '{command["prefix"]}': {result.Status}");
    }
}
