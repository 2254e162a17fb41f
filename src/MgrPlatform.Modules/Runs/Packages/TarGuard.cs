using System.IO.Compression;
using System.Text;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Inflates a tar and sees each header before <c>TarReader</c> does, which allocates whatever a long name announces.</summary>
internal sealed class TarGuard(Stream packed) : GZipStream(packed, CompressionMode.Decompress)
{
    private const int Block = 512;
    private const int MaxNameLength = 8192;

    private readonly byte[] _header = new byte[Block];
    private int _filled;
    private long _dataLeft;

    // In a derived class GZipStream reads spans through this one.
    public override int Read(byte[] buffer, int offset, int count)
    {
        var read = base.Read(buffer, offset, (int)Math.Min(count, _dataLeft > 0 ? _dataLeft : Block - _filled));
        if (_dataLeft > 0)
        {
            _dataLeft -= read;
            return read;
        }

        Array.Copy(buffer, offset, _header, _filled, read);
        if ((_filled += read) == Block)
        {
            (_filled, _dataLeft) = (0, (AnnouncedSize() + Block - 1) / Block * Block);
        }

        return read;
    }

    private long AnnouncedSize()
    {
        var size = Convert.ToInt64("0" + Encoding.ASCII.GetString(_header, 124, 12).Trim(' ', '\0'), 8);

        // A pax header could give the next entry another size than the one that is seen here.
        return (char)_header[156] is var type && (type is 'x' or 'g' || (type != '0' && size > MaxNameLength))
            ? throw new InvalidDataException("unsupported tar header")
            : size;
    }
}
