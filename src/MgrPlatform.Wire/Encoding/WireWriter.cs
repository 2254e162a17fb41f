using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace MgrPlatform.Wire.Encoding;

/// <summary>Writes Ceph's encodings into a growing buffer. Call <see cref="Clear"/> to reuse it. Not thread-safe.</summary>
public sealed class WireWriter : IBufferWriter<byte>
{
    private const int FirstCapacity = 256;
    private const int LargeBuffer = 16 * 1024;

    private byte[] _buffer;

    public WireWriter(Features features = Features.Default, int capacity = FirstCapacity)
    {
        Features = features;
        _buffer = new byte[capacity];
    }

    /// <summary>The peer's features. A type with several encodings chooses one by them.</summary>
    public Features Features { get; }

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    public ReadOnlyMemory<byte> WrittenMemory => _buffer.AsMemory(0, Length);

    /// <summary>Encodes one value into a new array.</summary>
    public static byte[] Encode<T>(T value, Features features = Features.Default)
        where T : IWireType<T>
    {
        var writer = new WireWriter(features);
        value.Encode(writer);
        return writer.ToArray();
    }

    public byte[] ToArray() => Written.ToArray();

    /// <summary>
    /// Returns the written bytes, without a copy if the buffer is large and nearly full. The writer must not be used again.
    /// </summary>
    public ReadOnlyMemory<byte> Finish() => Length >= LargeBuffer && Length >= _buffer.Length / 4 * 3 ? WrittenMemory : ToArray();

    /// <summary>Returns the written bytes, without a copy if they fill the buffer exactly. The writer must not be used again.</summary>
    public byte[] FinishAsArray() => Length == _buffer.Length ? _buffer : ToArray();

    public void Clear() => Length = 0;

    public void WriteByte(byte value) => Reserve(1)[0] = value;

    public void WriteSByte(sbyte value) => Reserve(1)[0] = (byte)value;

    public void WriteBool(bool value) => Reserve(1)[0] = value ? (byte)1 : (byte)0;

    public void WriteUInt16(ushort value) => BinaryPrimitives.WriteUInt16LittleEndian(Reserve(2), value);

    public void WriteInt16(short value) => BinaryPrimitives.WriteInt16LittleEndian(Reserve(2), value);

    public void WriteUInt32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Reserve(4), value);

    public void WriteInt32(int value) => BinaryPrimitives.WriteInt32LittleEndian(Reserve(4), value);

    public void WriteUInt64(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Reserve(8), value);

    public void WriteInt64(long value) => BinaryPrimitives.WriteInt64LittleEndian(Reserve(8), value);

    /// <summary>Writes the numbers without a count prefix.</summary>
    public void WriteInt64s(ReadOnlySpan<long> values)
    {
        var target = MemoryMarshal.Cast<byte, long>(Reserve(values.Length * sizeof(long)));
        values.CopyTo(target);
        if (!BitConverter.IsLittleEndian)
        {
            BinaryPrimitives.ReverseEndianness(target, target);
        }
    }

    public void WriteSingle(float value) => BinaryPrimitives.WriteSingleLittleEndian(Reserve(4), value);

    public void WriteDouble(double value) => BinaryPrimitives.WriteDoubleLittleEndian(Reserve(8), value);

    /// <inheritdoc cref="WireReader.ReadPort"/>
    public void WritePort(ushort value) => BinaryPrimitives.WriteUInt16BigEndian(Reserve(2), value);

    /// <inheritdoc cref="WireReader.ReadVarUInt64"/>
    public void WriteVarUInt64(ulong value)
    {
        while (value >= 0x80)
        {
            WriteByte((byte)(value | 0x80));
            value >>= 7;
        }

        WriteByte((byte)value);
    }

    /// <inheritdoc cref="WireReader.ReadUuid"/>
    public void WriteUuid(Guid value) => value.TryWriteBytes(Reserve(16), bigEndian: true, out _);

    public void WriteString(string value)
    {
        var length = System.Text.Encoding.UTF8.GetByteCount(value);
        WriteUInt32((uint)length);
        System.Text.Encoding.UTF8.GetBytes(value, Reserve(length));
    }

    public void WriteBlob(ReadOnlySpan<byte> value)
    {
        WriteUInt32((uint)value.Length);
        WriteBytes(value);
    }

    /// <summary>A value inside a blob; the blob's length is filled in afterwards.</summary>
    public void WriteBlob<T>(T value, WireWrite<T> write)
    {
        var start = BeginLength();
        write(this, value);
        EndLength(start);
    }

    /// <summary>Writes bytes without a length prefix.</summary>
    public void WriteBytes(ReadOnlySpan<byte> value) => value.CopyTo(Reserve(value.Length));

    public void WriteZeros(int count) => Reserve(count).Clear();

    public void Write<T>(T value)
        where T : IWireType<T> =>
        value.Encode(this);

    /// <summary>Opens a versioned structure. Pass the result to <see cref="EndStruct"/>, which fills in the length.</summary>
    public int BeginStruct(byte version, byte oldestReader)
    {
        WriteByte(version);
        WriteByte(oldestReader);
        return BeginLength();
    }

    public void EndStruct(int scope) => EndLength(scope);

    /// <summary>Overwrites a four-byte placeholder that was written earlier.</summary>
    public void SetUInt32(int position, uint value) =>
        BinaryPrimitives.WriteUInt32LittleEndian(_buffer.AsSpan(0, Length)[position..], value);

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_buffer.Length - Length), nameof(count));
        Length += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Grow(Math.Max(sizeHint, 1));
        return _buffer.AsMemory(Length);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    private int BeginLength()
    {
        Reserve(sizeof(uint));
        return Length;
    }

    private void EndLength(int start) =>
        BinaryPrimitives.WriteUInt32LittleEndian(_buffer.AsSpan(start - sizeof(uint)), (uint)(Length - start));

    private Span<byte> Reserve(int count)
    {
        Grow(count);
        var reserved = _buffer.AsSpan(Length, count);
        Length += count;
        return reserved;
    }

    private void Grow(int count)
    {
        if (count > _buffer.Length - Length)
        {
            Enlarge(checked(Length + count));
        }
    }

    private void Enlarge(int needed)
    {
        // A large blob is usually followed by a few small fields, which must not double the buffer once more.
        var capacity = Math.Max(_buffer.Length * 2L, needed + (needed / 16L));
        var larger = GC.AllocateUninitializedArray<byte>((int)Math.Max(needed, Math.Min(capacity, Array.MaxLength)));
        Written.CopyTo(larger);
        _buffer = larger;
    }
}
