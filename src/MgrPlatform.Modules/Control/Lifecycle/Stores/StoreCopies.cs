using System.IO.Compression;
using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The copies of one module's store. They are in the monitors, so that every manager can restore them.</summary>
internal sealed partial class StoreCopies(HostEnvironment env, string module)
{
    internal const string PiecePrefix = "mgrp/store-copies/";

    private readonly KeyPieces _pieces = new(env.Backend, env.Time, $"{PiecePrefix}{module}/");

    public ModuleStore Store { get; } = new(env.Backend, module);

    public StoreCopyRecord Record => StoreCopyRecord.Of(env.Backend.Store, module);

    /// <param name="version">The <c>store_version</c> whose migration needs no copy; null withdraws a waiver.</param>
    public Task WaiveAsync(int? version, CancellationToken cancellationToken) => Record.WaivedFor == version
        ? Task.CompletedTask
        : StoreCopyRecord.Records.PutAsync(env.Backend, module, Record with { WaivedFor = version }, cancellationToken);

    public static string DescribeEviction(StoreCopy copy) =>
        $"a copy of its store was deleted ({copy.Describe()}), because the cluster keeps only {StoreCopyRecord.MaxCopies}";

    /// <summary>Stores a changed <see cref="Record"/>, and deletes the copies that it no longer has.</summary>
    public async Task UpdateAsync(StoreCopyRecord wanted, CancellationToken cancellationToken)
    {
        var old = Record;
        try
        {
            await StoreCopyRecord.Records.PutAsync(env.Backend, module, wanted, cancellationToken);
        }
        finally
        {
            // A write that returns an error may have been committed, and its repetition would find nothing to report.
            foreach (var copy in old.FindEvicted(Record))
            {
                env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "info", $"Module {module}: {DescribeEviction(copy)}"));
            }
        }

        await SweepAsync(old.Copies.Where(copy => !wanted.Copies.Any(kept => kept.Upload == copy.Upload)), cancellationToken);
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
    public async Task<StoreExport> LoadAsync(StoreCopy copy, CancellationToken cancellationToken) =>
        StoreExport.Parse(await LoadFileAsync(copy, cancellationToken));

    /// <summary>The copy as <c>module export</c> prints it.</summary>
    /// <inheritdoc cref="LoadAsync" path="/exception"/>
    public async Task<byte[]> LoadFileAsync(StoreCopy copy, CancellationToken cancellationToken)
    {
        using var packed = new MemoryStream((int)Math.Clamp(KeyPieces.CapacityOf(copy.Pieces), 0, StoreExport.MaxBytes / 2));
        await _pieces.ReadAsync(copy.Upload, copy.Pieces, packed, StoreExport.MaxBytes, cancellationToken);
        if (TransactionRecord.ChecksumOf(packed.GetBuffer().AsSpan(0, (int)packed.Length)) != copy.Sha256)
        {
            throw new CommandException(Errno.InputOutput, $"the copy of the store ({copy.Describe()}) is damaged");
        }

        if (copy.Pieces == 0)
        {
            return new StoreExport(module, copy.StoreVersion, copy.MigratingFrom, null, new Dictionary<string, byte[]>()).ToBytes();
        }

        return StoreExportReader.Decompress(packed.GetBuffer().AsMemory(0, (int)packed.Length));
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
            return;
        }

        try
        {
            var uploads = await _pieces.ListAsync(null, cancellationToken);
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

    /// <summary>Deletes all pieces, also those that a record refers to.</summary>
    public async Task PurgeAsync(CancellationToken cancellationToken) => await _pieces.RemoveAsync(
        (await _pieces.ListAsync(null, cancellationToken)).SelectMany(static keys => keys), cancellationToken);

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
