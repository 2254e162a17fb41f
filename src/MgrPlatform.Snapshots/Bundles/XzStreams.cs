using SharpCompress.Compressors.Xz;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Decompresses all streams of an xz file. Parallel compressors write several, and the library reads only one.</summary>
/// <param name="file">Must be seekable; stays open.</param>
internal sealed class XzStreams(Stream file) : ReadOnlyStream
{
    private XZStream _current = new(file);

    public override int Read(byte[] buffer, int offset, int count)
    {
        while (true)
        {
            var length = _current.Read(buffer, offset, count);
            if (length > 0 || count == 0 || !SkipPadding())
            {
                return length;
            }

            _current.Dispose();
            _current = new XZStream(file);
        }
    }

    public override bool CanRead => true;

    protected override void Dispose(bool disposing)
    {
        _current.Dispose();
        base.Dispose(disposing);
    }

    /// <returns>Whether another stream follows.</returns>
    private bool SkipPadding()
    {
        while (file.ReadByte() is >= 0 and var next)
        {
            if (next != 0)
            {
                file.Position--;
                return true;
            }
        }

        return false;
    }
}
