using System.IO.Compression;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// Stores a <see cref="ModelState"/>. The file is compressed with gzip and holds, in Ceph's encodings: a text that names the kind of
/// file, the format number, the backfill speed, the OSD map, the PG map, and the copies of each PG.
/// </summary>
internal static class StateFile
{
    private const string Kind = "mgrp-replica-state";
    private const uint Format = 1;

    private static readonly Codec<PgCopy[]> CopiesCodec = Codecs.List(new Codec<PgCopy>(
        static (ref reader) => new PgCopy(reader.ReadInt32(), reader.ReadSByte(), reader.ReadDouble()),
        static (writer, copy) =>
        {
            writer.WriteInt32(copy.Osd);
            writer.WriteSByte(copy.Shard);
            writer.WriteDouble(copy.Share);
        },
        sizeof(int) + sizeof(sbyte) + sizeof(double)));

    /// <returns>Null if there is no such file.</returns>
    /// <exception cref="IOException">The file is damaged or of a newer format.</exception>
    public static ModelState? Read(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            using var input = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
            using var bytes = new MemoryStream();
            input.CopyTo(bytes);
            return Decode(bytes.GetBuffer().AsSpan(0, (int)bytes.Length), path);
        }
        catch (Exception error) when (error is WireFormatException or InvalidDataException)
        {
            throw new IOException($"{path} is damaged ({error.Message}); delete it to return to the initial statistics", error);
        }
    }

    /// <summary>Replaces the file in one step.</summary>
    public static void Write(string path, ModelState state)
    {
        var writer = new WireWriter();
        writer.WriteString(Kind);
        writer.WriteUInt32(Format);
        writer.WriteDouble(state.BackfillSpeed ?? 0);
        writer.Write(state.Map);
        writer.Write(state.Statistics);
        writer.WriteMap(state.Copies ?? new Dictionary<PgId, PgCopy[]>(), Codecs.Of<PgId>(), CopiesCodec);
        var temporary = path + ".new";
        using (var file = File.Create(temporary))
        {
            using (var output = new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true))
            {
                output.Write(writer.Written);
            }

            file.Flush(flushToDisk: true);
        }

        File.Move(temporary, path, overwrite: true);
    }

    private static ModelState Decode(ReadOnlySpan<byte> bytes, string path)
    {
        var reader = new WireReader(bytes);
        if (reader.ReadString() != Kind)
        {
            throw new InvalidDataException("it is another kind of file");
        }

        if (reader.ReadUInt32() is var format && format != Format)
        {
            throw new IOException($"{path} has format {format}, but this mgrp reads format {Format}; upgrade mgrp, or use another --dir");
        }

        var speed = reader.ReadDouble();
        var map = reader.Read<OsdMap>();
        var statistics = reader.Read<PgMapImage>();
        return new ModelState(map, statistics) { BackfillSpeed = speed, Copies = reader.ReadMap(Codecs.Of<PgId>(), CopiesCodec) };
    }
}
