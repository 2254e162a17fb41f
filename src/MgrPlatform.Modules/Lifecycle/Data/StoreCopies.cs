using System.Diagnostics.CodeAnalysis;
using System.IO.Compression;
using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle.Data;

/// <summary>The copies of one module's store. They are in the monitors, so that every manager can restore them.</summary>
internal sealed partial class StoreCopies(HostEnvironment env, string module)
{
    internal const string PiecePrefix = "mgrp/store-copies/";

    private readonly KeyPieces _pieces = new(env.Backend, env.Time, $"{PiecePrefix}{module}/");

    public ModuleStore Store { get; } = new(env.Backend, module);

    public StoreCopyRecord Record => StoreCopyRecord.Of(env.Backend.Store, module);

    /// <summary>The copy that was made before the last migration, if it is still kept.</summary>
    public StoreCopy? BeforeMigration => Array.Find(Record.Copies, IsBeforeMigration);

    private StoreVersionRecord? Version => StoreVersionRecord.Records.Find(env.Backend.Store, module).Value;

    /// <summary>No run has worked on the data since <see cref="BeforeMigration"/>, so restoring that copy loses nothing.</summary>
    public bool IsMigrationUnfinished => Version?.MigratingFrom is not null && BeforeMigration is not null;

    /// <summary>The data is still exactly what the migration has produced.</summary>
    public bool IsUnchangedSinceMigration() => Version?.Digest is { } digest && digest == Store.ComputeDigest();

    /// <summary>Why the present data cannot be copied; null if it can.</summary>
    public string? FindSizeProblem() => Store.CountBytes() > env.Options.MaxStoreCopyBytes
        ? $"its store is larger than the {env.Options.MaxStoreCopyBytes / 1048576.0:0.###} MiB that the manager can keep a copy of"
        : null;

    /// <summary>The newest copy that this code can start on.</summary>
    public StoreCopy? FindReadable(Plugin plugin) =>
        Array.Find(Record.Copies, copy => copy.StoreVersion <= StoreVersionRecord.VersionOf(plugin));

    /// <summary>Its number for <c>module export --copy</c>, from 1 for the newest; 0 if it is not kept.</summary>
    public int NumberOf(StoreCopy? copy) => Array.FindIndex(Record.Copies, each => each.Upload == copy?.Upload) + 1;

    /// <summary>Whether it is the copy of the last migration. Any other one is older than what that migration began with.</summary>
    public bool IsBeforeMigration([NotNullWhen(true)] StoreCopy? copy) => copy is not null && copy.Upload == Version?.Copy;

    /// <summary>This code would raise the version of the data, and no copy leads back.</summary>
    public bool IsCopyDue(Plugin plugin) => (Version?.Version ?? 1) < StoreVersionRecord.VersionOf(plugin) && !IsMigrationUnfinished;

    /// <summary>A copy is due, and the operator has not waived it.</summary>
    public bool NeedsCopy(Plugin plugin) => IsCopyDue(plugin) && Record.WaivedFor != StoreVersionRecord.VersionOf(plugin);

    /// <param name="version">The <c>store_version</c> whose migration needs no copy; null withdraws a waiver.</param>
    public Task WaiveAsync(int? version, CancellationToken cancellationToken) => Record.WaivedFor == version
        ? Task.CompletedTask
        : StoreCopyRecord.Records.PutAsync(env.Backend, module, Record with { WaivedFor = version }, cancellationToken);

    /// <summary>Adds the data to the module's copies, and deletes the oldest one if there are too many.</summary>
    /// <param name="change">See <see cref="StoreCopy.Change"/>.</param>
    public async Task<StoreCopy> KeepAsync(StoreExport data, string reason, string? change, CancellationToken cancellationToken)
    {
        var copy = await UploadAsync(data, reason, cancellationToken) with { Change = change };
        var record = Record;

        // An upgrade that fails again and again must not displace the other copies.
        var others = record.Copies.Where(other => (other.Sha256, other.StoreVersion) != (copy.Sha256, copy.StoreVersion)).ToList();

        // Imports must not displace the copy that a rollback needs.
        var wayBack = others.Find(other => other.StoreVersion < copy.StoreVersion);
        var chosen = others.OrderBy(other => other != wayBack).Take(StoreCopyRecord.MaxCopies - 1).ToHashSet();
        StoreCopy[] kept = [copy, .. others.Where(chosen.Contains)];
        await StoreCopyRecord.Records.PutAsync(env.Backend, module, record with { Copies = kept }, cancellationToken);
        await SweepAsync(record.Copies.Except(kept), cancellationToken);
        return copy;
    }

    /// <summary>Stores the pieces of a copy. They are swept later, unless a record refers to them by then.</summary>
    public async Task<StoreCopy> UploadAsync(StoreExport data, string reason, CancellationToken cancellationToken)
    {
        _ = data.CountFileBytes(); // A file that is too large is refused before a piece is stored.
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var upload = _pieces.NewUpload();
        var pieces = data.Values.Count == 0 ? 0 : await _pieces.WriteAsync(upload, Compress(data, hash), cancellationToken);
        var checksum = Convert.ToHexStringLower(hash.GetHashAndReset());
        return new StoreCopy(
            upload, pieces, checksum, data.StoreVersion, data.Values.Count, env.Time.GetUtcNow(), reason, data.MigratingFrom);
    }

    /// <exception cref="CommandException">Its pieces are missing or damaged.</exception>
    public async Task<StoreExport> LoadAsync(StoreCopy copy, CancellationToken cancellationToken)
    {
        using var packed = new MemoryStream((int)Math.Clamp(KeyPieces.CapacityOf(copy.Pieces), 0, StoreExport.MaxBytes / 2));
        await _pieces.ReadAsync(copy.Upload, copy.Pieces, packed, StoreExport.MaxBytes, cancellationToken);
        if (Checksum(packed.GetBuffer().AsSpan(0, (int)packed.Length)) != copy.Sha256)
        {
            throw new CommandException(Errno.InputOutput, $"the copy of the store ({copy.Describe()}) is damaged");
        }

        if (copy.Pieces == 0)
        {
            return new StoreExport(module, copy.StoreVersion, copy.MigratingFrom, null, new Dictionary<string, byte[]>());
        }

        return StoreExport.Parse(packed.GetBuffer().AsMemory(0, (int)packed.Length));
    }

    /// <inheritdoc cref="KeyPieces.FitsInOneKeyAsync"/>
    public Task<bool> FitsInOneKeyAsync(int length, CancellationToken cancellationToken) =>
        _pieces.FitsInOneKeyAsync(length, cancellationToken);

    /// <summary>Deletes the pieces of these copies and of interrupted uploads, unless a record refers to them.</summary>
    public async Task SweepAsync(IEnumerable<StoreCopy> dropped, CancellationToken cancellationToken)
    {
        var given = dropped.Where(static copy => copy.Pieces > 0).Select(static copy => copy.Upload).ToHashSet();
        if (given.Count == 0)
        {
            return; // Listing all keys of the cluster is not worth it.
        }

        try
        {
            var uploads = await _pieces.ListAsync(cancellationToken);
            var awaited = PendingChange.Records.List(env.Backend.Store, $"{module}/").Select(static pair => pair.Record.Data);
            var used = Record.Copies.Concat(awaited).Select(static copy => copy?.Upload).ToHashSet();
            var garbage = uploads.Where(upload => !used.Contains(upload.Key))
                .Where(upload => given.Contains(upload.Key) || _pieces.IsAbandoned(upload.Key));
            await _pieces.RemoveAsync(garbage.SelectMany(static keys => keys), cancellationToken);
        }
        catch (CommandException error)
        {
            NotSwept(env.Logger, module, error.Message); // The next sweep finds them.
        }
    }

    /// <summary>For <c>module purge</c>, which deletes the records afterwards.</summary>
    public async Task PurgeAsync(CancellationToken cancellationToken)
    {
        var store = env.Backend.Store;
        if (StoreCopyRecord.Records.Find(store, module).Exists || PendingChange.Records.NamesOf(store, module).Any())
        {
            var uploads = await _pieces.ListAsync(cancellationToken);
            await _pieces.RemoveAsync(uploads.SelectMany(static keys => keys), cancellationToken);
        }
    }

    private static string Checksum(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>The compressed file in parts. Each part overwrites the previous one.</summary>
    /// <param name="hash">Receives the parts.</param>
    private static IEnumerable<ReadOnlyMemory<byte>> Compress(StoreExport data, IncrementalHash hash)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            foreach (var chunk in data.ToChunks())
            {
                gzip.Write(chunk.Span);
                yield return Take();
            }
        }

        yield return Take();

        ReadOnlyMemory<byte> Take()
        {
            var part = packed.GetBuffer().AsMemory(0, (int)packed.Position);
            hash.AppendData(part.Span);
            packed.Position = 0;
            return part;
        }
    }

    [LoggerMessage(EventId = 4048, Level = LogLevel.Warning, Message = "Cannot delete an old copy of the store of {Module}: {Reason}")]
    private static partial void NotSwept(ILogger logger, string module, string reason);
}
