using System.Net.Sockets;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>Cuts a socket's bytes into lines and frames of bounded length. One thread.</summary>
internal sealed class LineReader(SocketReceiver socket, int maxLength)
{
    private const int StartSize = 16 * 1024;
    private const int KeepSize = LineBuffer.MaxPooledBytes; // A buffer that one large answer needed is not kept for good.

    private byte[] _buffer = new byte[StartSize];
    private int _start;
    private int _scanned;
    private int _end;

    public int MaxLength { get; set; } = maxLength;

    /// <summary>The next line without its end, or the next frame without its header. It is valid until the next call.</summary>
    /// <returns>False when the connection has ended.</returns>
    /// <exception cref="InvalidDataException">A line is longer than allowed, or a frame is invalid.</exception>
    public bool TryRead(out ReadOnlyMemory<byte> line, out FrameHeader? frame)
    {
        while (true)
        {
            var unread = _buffer.AsMemory(_start.._end);
            var isFrame = unread.Span is [FrameHeader.Marker, ..];
            frame = isFrame && unread.Length >= FrameHeader.Bytes ? FrameHeader.Read(unread.Span, MaxLength) : null;
            if (frame?.Length is { } length && length <= unread.Length)
            {
                line = unread[FrameHeader.Bytes..length];
                _start = _scanned = _start + length;
                return true;
            }

            var newline = isFrame ? -1 : _buffer.AsSpan(_scanned, _end - _scanned).IndexOf((byte)'\n');
            if (newline >= 0)
            {
                var end = _scanned + newline;
                line = _buffer.AsMemory(_start, end - _start);
                _start = _scanned = end + 1;
                return true;
            }

            _scanned = _end;
            if (_end - _start > MaxLength)
            {
                throw new InvalidDataException($"the host sent a line longer than {MaxLength} bytes");
            }

            MakeRoom();
            var received = Receive();
            if (received == 0)
            {
                line = default;
                return false;
            }

            _end += received;
        }
    }

    private int Receive()
    {
        try
        {
            return socket.Receive(_buffer.AsSpan(_end));
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            return 0;
        }
    }

    private void MakeRoom()
    {
        if (_start == _end)
        {
            _start = _scanned = _end = 0;
            if (_buffer.Length > KeepSize)
            {
                _buffer = new byte[StartSize];
            }
        }

        if (_end < _buffer.Length)
        {
            return;
        }

        var length = _end - _start;
        var target = length > _buffer.Length / 2 ? new byte[_buffer.Length * 2] : _buffer;
        Buffer.BlockCopy(_buffer, _start, target, 0, length);
        _buffer = target;
        (_start, _scanned, _end) = (0, length, length);
    }
}
