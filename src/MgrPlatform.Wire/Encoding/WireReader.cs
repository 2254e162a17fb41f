using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace MgrPlatform.Wire.Encoding;

/// <summary>
/// Decodes Ceph's encodings from a buffer. Every length is checked against the remaining bytes before anything is allocated, and no read
/// can pass the end of the current structure.
/// </summary>
public ref struct WireReader
{
    /// <summary>The maximum nesting of structures and blobs. Ceph's maps need eight levels.</summary>
    public const int DepthLimit = 32;

    private readonly ReadOnlySpan<byte> _bytes;
    private readonly ReadOnlyMemory<byte> _memory; // The same bytes; empty if the reader was created from a span.
    private int _limit;
    private int _depth;

    public WireReader(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        _limit = bytes.Length;
    }

    /// <summary>With this constructor, <see cref="ReadBlobMemory"/> returns slices of <paramref name="bytes"/> instead of copies.</summary>
    public WireReader(ReadOnlyMemory<byte> bytes)
        : this(bytes.Span) => _memory = bytes;

    public int Position { get; private set; }

    /// <summary>The bytes left in the current structure, or in the input if no structure is open.</summary>
    public readonly int Remaining => _limit - Position;

    public readonly bool AtEnd => Position == _limit;

    public byte ReadByte() => Take(1)[0];

    public sbyte ReadSByte() => (sbyte)Take(1)[0];

    public bool ReadBool() => Take(1)[0] != 0;

    public ushort ReadUInt16() => BinaryPrimitives.ReadUInt16LittleEndian(Take(2));

    public short ReadInt16() => BinaryPrimitives.ReadInt16LittleEndian(Take(2));

    public uint ReadUInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Take(4));

    public int ReadInt32() => BinaryPrimitives.ReadInt32LittleEndian(Take(4));

    public ulong ReadUInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Take(8));

    public long ReadInt64() => BinaryPrimitives.ReadInt64LittleEndian(Take(8));

    /// <summary>Fills the span with consecutive numbers. This is faster than reading them one by one.</summary>
    public void ReadInt64s(scoped Span<long> values)
    {
        var bytes = Take(checked(values.Length * sizeof(long)));
        MemoryMarshal.Cast<byte, long>(bytes).CopyTo(values);
        if (!BitConverter.IsLittleEndian)
        {
            BinaryPrimitives.ReverseEndianness(values, values);
        }
    }

    /// <inheritdoc cref="ReadInt64s"/>
    public void ReadInt32s(scoped Span<int> values)
    {
        var bytes = Take(checked(values.Length * sizeof(int)));
        MemoryMarshal.Cast<byte, int>(bytes).CopyTo(values);
        if (!BitConverter.IsLittleEndian)
        {
            BinaryPrimitives.ReverseEndianness(values, values);
        }
    }

    public float ReadSingle() => BinaryPrimitives.ReadSingleLittleEndian(Take(4));

    public double ReadDouble() => BinaryPrimitives.ReadDoubleLittleEndian(Take(8));

    /// <summary>A port number; the only big-endian value in Ceph's encodings.</summary>
    public ushort ReadPort() => BinaryPrimitives.ReadUInt16BigEndian(Take(2));

    /// <summary>Reads a varint: seven bits per byte, least significant first, with the top bit set if another byte follows.</summary>
    public ulong ReadVarUInt64()
    {
        ulong value = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var next = ReadByte();
            var bits = (ulong)(next & 0x7f);
            if (shift == 63 && bits > 1)
            {
                break;
            }

            value |= bits << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new WireFormatException("a variable-length number is longer than 64 bits", Position);
    }

    /// <summary>Reads a UUID of 16 bytes, in the order of its text form.</summary>
    public Guid ReadUuid() => new(Take(16), bigEndian: true);

    public string ReadString() => System.Text.Encoding.UTF8.GetString(Take(ReadLength()));

    /// <summary>A copy of a blob's bytes.</summary>
    public byte[] ReadBlob() => Take(ReadLength()).ToArray();

    /// <summary>A blob's bytes as a slice of the input.</summary>
    public ReadOnlySpan<byte> ReadBlobSpan() => Take(ReadLength());

    /// <summary>A blob's bytes as a slice of the input, or as a copy if the reader was created from a span.</summary>
    public ReadOnlyMemory<byte> ReadBlobMemory() => ReadMemory(ReadLength());

    /// <summary>Like <see cref="ReadBlobMemory"/>, for bytes without a length prefix.</summary>
    internal ReadOnlyMemory<byte> ReadMemory(int length)
    {
        var at = Position;
        var bytes = Take(length);
        return _memory.IsEmpty ? bytes.ToArray() : _memory.Slice(at, length);
    }

    /// <summary>Reads a value inside a blob. Trailing bytes are skipped, because newer peers may append fields.</summary>
    public T ReadBlob<T>(WireRead<T> read)
    {
        var length = ReadLength();
        var scope = Enter(version: 0, length);
        var value = read(ref this);
        EndStruct(scope);
        return value;
    }

    /// <summary>Reads bytes that have no length prefix.</summary>
    public ReadOnlySpan<byte> ReadBytes(int count) => Take(count);

    public T Read<T>()
        where T : IWireType<T> =>
        T.Decode(ref this);

    /// <summary>Reads a length and checks that this many bytes remain.</summary>
    public int ReadLength()
    {
        var length = ReadUInt32();
        if (length > (uint)Remaining)
        {
            throw new WireFormatException($"length {length} exceeds the remaining {Remaining} bytes", Position);
        }

        return (int)length;
    }

    /// <summary>Reads a count and checks that this many elements of at least <paramref name="minimumSize"/> bytes can remain.</summary>
    public int ReadCount(int minimumSize)
    {
        var count = ReadUInt32();
        if (count > (uint)Remaining / (uint)minimumSize)
        {
            throw new WireFormatException(
                $"{count} elements of at least {minimumSize} bytes exceed the remaining {Remaining} bytes", Position);
        }

        return (int)count;
    }

    /// <summary>
    /// Opens a versioned structure. The caller must close it with <see cref="EndStruct"/>, which skips the fields that newer peers have
    /// appended.
    /// </summary>
    public StructScope BeginStruct(byte supported)
    {
        var version = ReadByte();
        var oldestReader = ReadByte();
        if (oldestReader > supported)
        {
            throw new WireFormatException($"the encoding is too new: it needs version {oldestReader}, mgrp has {supported}", Position);
        }

        var length = ReadLength();
        return Enter(version, length);
    }

    public void EndStruct(StructScope scope)
    {
        Position = scope.End;
        _limit = scope.OuterLimit;
        _depth--;
    }

    public void Skip(int count) => Take(count);

    /// <summary>Returns to an earlier <see cref="Position"/> in the structure that is open.</summary>
    internal void Rewind(int position) => Position = position;

    /// <summary>The bytes that were read or skipped since an earlier <see cref="Position"/>.</summary>
    internal readonly ReadOnlySpan<byte> BytesSince(int position) => _bytes[position..Position];

    private StructScope Enter(byte version, int length)
    {
        if (++_depth > DepthLimit)
        {
            throw new WireFormatException($"structures are nested more than {DepthLimit} deep", Position);
        }

        var scope = new StructScope(version, Position + length, _limit);
        _limit = scope.End;
        return scope;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> Take(int count)
    {
        if ((uint)count > (uint)Remaining)
        {
            ThrowTruncated(count);
        }

        var taken = _bytes.Slice(Position, count);
        Position += count;
        return taken;
    }

    // Separate, so that every read does not pay for setting up the message.
    [DoesNotReturn]
    private readonly void ThrowTruncated(int count) =>
        throw new WireFormatException($"truncated data: {count} bytes needed, {Remaining} left", Position);
}
