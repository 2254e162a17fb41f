using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Migration;

/// <summary>
/// Copies the history of a service whose versions are self-contained and have the same encoding in both kinds of store.
/// </summary>
internal sealed class MapHistory(string prefix, WireRead<object> decode)
{
    private static readonly Codec<byte[]?> OptionalBlob = new(
        static (ref reader) => reader.ReadOptional(Codecs.Blob), static (writer, value) => writer.WriteOptional(value, Codecs.Blob), 1);

    public static IReadOnlyList<MapHistory> All { get; } =
    [
        new(StoreKeys.MonMap, static (ref reader) => reader.Read<MonMap>()),
        new(StoreLayout.FsMap, static (ref reader) => reader.Read<FsMap>()),
        new(StoreLayout.MgrMap, static (ref reader) => reader.Read<MgrMap>()),
        new(StoreLayout.Kv, static (ref reader) => reader.ReadMap(Codecs.String, OptionalBlob)),
    ];

    public string Prefix => prefix;

    /// <summary>
    /// Copies the newest versions that can be decoded. Older ones, written by releases before 16.2, are left out, because daemons
    /// need only the newest version.
    /// </summary>
    public void Copy(StoreContents source, StoreWriter target, MigrationReport report)
    {
        var oldest = source.First(prefix);
        var last = source.Last(prefix);
        if (last == 0)
        {
            return;
        }

        target.Put(prefix, last, Load(source, last));
        var first = last;
        while (first > oldest && TryLoad(source, first - 1) is { } bytes)
        {
            first--;
            target.Put(prefix, first, bytes);
        }

        target.PutRange(prefix, first, last);
        if (first > oldest)
        {
            report.Warn($"{prefix} epochs {oldest} to {first - 1} are left out, because mgrp cannot decode epoch {first - 1}");
        }
    }

    /// <returns>The bytes of the version, after checking that they can be decoded.</returns>
    /// <exception cref="MonitorStoreException">The version is missing or cannot be decoded.</exception>
    public byte[] Load(StoreContents contents, ulong version)
    {
        var bytes = contents.Get(prefix, version);
        StoreReading.Decode(prefix, MonitorTransaction.Version(version), bytes, decode);
        return bytes;
    }

    private byte[]? TryLoad(StoreContents contents, ulong version)
    {
        try
        {
            return Load(contents, version);
        }
        catch (MonitorStoreException error) when (error.InnerException is WireFormatException)
        {
            return null;
        }
    }
}
