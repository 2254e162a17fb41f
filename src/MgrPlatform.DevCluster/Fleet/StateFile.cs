using System.IO.Compression;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// Stores a <see cref="ModelState"/>. The file is compressed with gzip and holds, in Ceph's encodings: a text that names the kind of
/// file, the format number, the backfill speed, the OSD map, the PG map, and the copies of each PG. Format 2 adds the
/// deletion speed, which is negative for the default, and the strays of each OSD. Format 3 adds a flag for an old log to each copy,
/// and the missing objects of each PG.
/// </summary>
internal static class StateFile
{
    private const string Kind = "mgrp-replica-state";
    private const uint Format = 3;

    private static readonly Codec<MissingObjects[]> MissingCodec = Codecs.List(new Codec<MissingObjects>(
        static (ref reader) => new MissingObjects(reader.ReadInt64(), reader.ReadInt64(), reader.ReadList(Codecs.Of<PgShard>())),
        static (writer, group) =>
        {
            writer.WriteInt64(group.Objects);
            writer.WriteInt64(group.Bytes);
            writer.WriteList(group.Lacking, Codecs.Of<PgShard>());
        },
        sizeof(long) + sizeof(long) + sizeof(int)));

    private static readonly Codec<StrayCopy[]> StraysCodec = Codecs.List(new Codec<StrayCopy>(
        static (ref reader) => new StrayCopy(reader.Read<PgId>(), reader.ReadSByte(), Footprint.Of(reader.Read<StoreStatfs>())),
        static (writer, stray) =>
        {
            writer.Write(stray.Pg);
            writer.WriteSByte(stray.Shard);
            writer.Write(stray.Left.WriteTo(StoreStatfs.Zero));
        },
        PgId.MinimumSize + sizeof(sbyte) + StoreStatfs.MinimumSize));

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
        writer.WriteMap(state.Copies ?? new Dictionary<PgId, PgCopy[]>(), Codecs.Of<PgId>(), CopiesCodec(Format));
        writer.WriteDouble(state.DeletionSpeed ?? -1);
        writer.WriteMap(state.Strays, Codecs.Int32, StraysCodec);
        writer.WriteMap(state.Missing, Codecs.Of<PgId>(), MissingCodec);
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

    private static Codec<PgCopy[]> CopiesCodec(uint format) => Codecs.List(new Codec<PgCopy>(
        (ref reader) => new PgCopy(reader.ReadInt32(), reader.ReadSByte(), reader.ReadDouble(), format >= 3 && reader.ReadBool()),
        static (writer, copy) =>
        {
            writer.WriteInt32(copy.Osd);
            writer.WriteSByte(copy.Shard);
            writer.WriteDouble(copy.Share);
            writer.WriteBool(copy.HasOldLog);
        },
        sizeof(int) + sizeof(sbyte) + sizeof(double)));

    private static ModelState Decode(ReadOnlySpan<byte> bytes, string path)
    {
        var reader = new WireReader(bytes);
        if (reader.ReadString() != Kind)
        {
            throw new InvalidDataException("it is another kind of file");
        }

        if (reader.ReadUInt32() is var format && format is 0 or > Format)
        {
            throw new IOException($"{path} has format {format}, but this mgrp reads 1 to {Format}; upgrade mgrp, or use another --dir");
        }

        var speed = reader.ReadDouble();
        var map = reader.Read<OsdMap>();
        var statistics = reader.Read<PgMapImage>();
        var copies = reader.ReadMap(Codecs.Of<PgId>(), CopiesCodec(format));
        var state = new ModelState(map, statistics) { BackfillSpeed = speed, Copies = copies };
        return format == 1 ? state : state with
        {
            DeletionSpeed = reader.ReadDouble() is >= 0 and var deletion ? deletion : null,
            Strays = reader.ReadMap(Codecs.Int32, StraysCodec),
            Missing = format == 2 ? state.Missing : reader.ReadMap(Codecs.Of<PgId>(), MissingCodec),
        };
    }
}
