namespace MgrPlatform.Snapshots;

/// <summary>Counts the bytes that are read, and fails beyond an allowance. The tar reader does not limit its headers.</summary>
internal sealed class LimitedStream(Stream inner) : Stream
{
    private long _position;
    private long _end;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    /// <summary>Allows this many bytes from the current position.</summary>
    public void Allow(long bytes) => _end = _position + bytes;

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        var count = inner.Read(buffer[..(int)Math.Min(buffer.Length, _end - _position + 1)]);
        _position += count;
        return _position <= _end ? count : throw new InvalidDataException("the archive has more data than its entries declare");
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
