using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Packages in the monitors' key-value store. The chunks are outside <c>mgr/</c>: no manager caches them.</summary>
internal sealed class PackageStore(IModuleBackend backend, TimeProvider time)
{
    internal const string PiecePrefix = "mgrp/packages/";

    private readonly KeyPieces _pieces = new(backend, time, PiecePrefix);
    private long _nextSearchTicks;

    /// <summary>Reads from the monitors, because the local copy may be one change behind right after a failover.</summary>
    public async Task<PackageRecords> ReadAsync(CancellationToken cancellationToken) =>
        new(await backend.ReadStoreAsync(PackageRecords.Prefix, cancellationToken));

    /// <param name="installation">Null removes it.</param>
    public Task CommitAsync(string module, Installation? installation, CancellationToken cancellationToken) =>
        PackageRecords.Installations.PutAsync(backend, module, installation?.FitIntoKey(), cancellationToken);

    // --force: the monitors do not know yet that the standbys have it.
    public Task SetEnabledAsync(string module, bool isEnabled, CancellationToken cancellationToken) => backend.AskMonitorsAsync(
        isEnabled
            ? new JsonObject { ["prefix"] = "mgr module enable", ["module"] = module, ["force"] = "--force" }
            : new JsonObject { ["prefix"] = "mgr module disable", ["module"] = module },
        default,
        cancellationToken);

    public async Task<StoredPackage> UploadAsync(StoredPackage package, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var upload = _pieces.NewUpload();
        return package with { Upload = upload, Pieces = await _pieces.WriteAsync(upload, bytes, cancellationToken) };
    }

    public async Task DownloadAsync(StoredPackage package, Stream target, CancellationToken cancellationToken)
    {
        if (package.Url is { } url)
        {
            await PackageLocation.CopyAsync(PackageLocation.Parse(url), target, PackageContents.MaxPackedBytes, cancellationToken);
        }

        await _pieces.ReadAsync(package.Upload ?? "", package.Pieces, target, PackageContents.MaxStoredBytes, cancellationToken);
    }

    /// <summary>Removes the pieces of these packages, and of uploads that were cut off, unless a module has them.</summary>
    /// <param name="isOnlyChange">False when a change of another module may still be undone: its old pieces only look unused.</param>
    public async Task SweepAsync(IEnumerable<StoredPackage> packages, Func<bool> isOnlyChange, CancellationToken cancellationToken)
    {
        // The search for uploads that were cut off makes the monitors read the packages of all modules, so it is rare.
        var now = time.GetUtcNow();
        var searches = now.UtcTicks >= Volatile.Read(ref _nextSearchTicks);
        List<IGrouping<string, string>> uploads = searches ? [.. await _pieces.ListAsync(null, cancellationToken)] : [];
        var records = await ReadAsync(cancellationToken);
        var used = records.Modules.SelectMany(module => records.Find(module)!.Packages).Select(static kept => kept.Upload).ToHashSet();
        var given = packages.Select(static package => package.Upload).OfType<string>().Where(upload => !used.Contains(upload)).ToHashSet();
        var removesAbandoned = searches && isOnlyChange();
        foreach (var upload in searches ? [] : given)
        {
            uploads.AddRange(await _pieces.ListAsync(upload, cancellationToken));
        }

        var garbage =
            from upload in uploads
            where given.Contains(upload.Key) || (removesAbandoned && !used.Contains(upload.Key) && _pieces.IsAbandoned(upload.Key))
            from key in upload
            select key;
        await _pieces.RemoveAsync(garbage, cancellationToken);
        if (removesAbandoned)
        {
            Volatile.Write(ref _nextSearchTicks, (now + KeyPieces.Abandoned).UtcTicks);
        }
    }
}
