namespace MgrPlatform.Modules.Sandbox;

/// <summary>
/// What a sandbox grants of the paths that hold CAs. A directory without a private key is granted whole, so that a CA that is added
/// later can be read. Of any other directory, only the listing and the entries without a key are granted.
/// </summary>
internal sealed class CertificateFiles
{
    private const int MaxEntries = 65_536, MaxDepth = 8, MaxTotalBytes = 256 << 20;

    private readonly byte[] _block = new byte[64 << 10];
    private int _entriesLeft;
    private long _bytesLeft;

    /// <param name="paths">A file among them is granted whatever it contains, because TLS would fail without it.</param>
    public CertificateFiles(IEnumerable<string> paths)
    {
        foreach (var path in paths.Distinct())
        {
            (_entriesLeft, _bytesLeft) = (MaxEntries, MaxTotalBytes);
            if (!Directory.Exists(path) || Inspect(new DirectoryInfo(path), depth: 0))
            {
                Readable.Add(path);
            }
            else
            {
                Listable.Add(path);
            }
        }
    }

    public List<string> Readable { get; } = [];

    public List<string> Listable { get; } = [];

    private static ReadOnlySpan<byte> PemKeyLabel => "PRIVATE KEY-----"u8;

    /// <summary>In DER, a key and a PKCS #12 file are a sequence that starts with a version number. A certificate is not.</summary>
    private static bool BeginsDerKey(ReadOnlySpan<byte> content) => content
        is [0x30, <= 0x80, 2, 1, ..] or [0x30, 0x81, _, 2, 1, ..] or [0x30, 0x82, _, _, 2, 1, ..]
        or [0x30, 0x83, _, _, _, 2, 1, ..] or [0x30, 0x84, _, _, _, _, 2, 1, ..];

    private bool HasKey(FileStream file, long length)
    {
        // The blocks overlap, so that a label at the end of one is whole in the next.
        for (long start = 0; start < length; start += _block.Length - PemKeyLabel.Length)
        {
            var block = _block.AsSpan(0, (int)Math.Min(_block.Length, length - start));
            file.Position = start;
            file.ReadExactly(block);
            if (block.IndexOf(PemKeyLabel) >= 0 || (start == 0 && BeginsDerKey(block)))
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>True if it is known to have no key. Otherwise its harmless entries have been added to <see cref="Readable"/>.</returns>
    private bool Inspect(DirectoryInfo directory, int depth)
    {
        List<string> harmless = [];
        var isClean = true;
        try
        {
            foreach (var entry in directory.EnumerateFileSystemInfos())
            {
                if (--_entriesLeft < 0)
                {
                    isClean = false;
                    break;
                }

                // The rule of a directory does not cover the target of a link in it, but a rule for the link itself would.
                if (entry.Attributes.HasFlag(FileAttributes.ReparsePoint))
                {
                    continue;
                }

                if (entry is DirectoryInfo inner ? depth < MaxDepth && Inspect(inner, depth + 1) : IsHarmless((FileInfo)entry))
                {
                    harmless.Add(entry.FullName);
                }
                else
                {
                    isClean = false;
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            isClean = false;
        }

        Readable.AddRange(isClean ? [] : harmless);
        return isClean;
    }

    private bool IsHarmless(FileInfo file)
    {
        try
        {
            if (file.Length == 0)
            {
                return true; // This includes a FIFO, which would block when it is opened.
            }

            if (file.Length > _bytesLeft)
            {
                return false;
            }

            _bytesLeft -= file.Length;
            using var stream = file.OpenRead();
            return !HasKey(stream, file.Length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
