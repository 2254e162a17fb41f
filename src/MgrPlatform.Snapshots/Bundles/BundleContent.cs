using MgrPlatform.Snapshots.Reports;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Keeps the known files of a folder or an archive in memory, within limits.</summary>
/// <param name="name">How error messages refer to the bundle.</param>
internal sealed class BundleContent(string name)
{
    /// <summary>A sosreport has a copy of /proc and /sys.</summary>
    private const int MaxEntries = 1_000_000;

    private const int MaxKnownFiles = 1000;
    private const long MaxFileBytes = 512 * SnapshotFormat.Mebibyte;
    private const long MaxKeptBytes = 1024 * SnapshotFormat.Mebibyte;

    private readonly List<BundleFile> _files = [];
    private int _entries;

    public string Name => name;

    /// <summary>In an order that is the same for a folder and its archive.</summary>
    public IEnumerable<BundleFile> Files =>
        _files.OrderBy(static file => file.IsRenamed).ThenBy(static file => file.Path, StringComparer.Ordinal);

    /// <summary>An archive or snapshot inside the bundle, which the user may have meant.</summary>
    public string? InnerArchive { get; private set; }

    public bool HasSnapshotManifest { get; private set; }

    /// <summary>Whether the limits left room only for the files with the usual names.</summary>
    public bool HasTooManyRenamed { get; private set; }

    private long KeptBytes => _files.Sum(static file => (long)file.Length);

    public SnapshotException TooLarge(string reason) =>
        new($"{name} is too large: {reason}; use only the folder with the output of Ceph's commands");

    /// <summary>Must be called for each entry, also for folders.</summary>
    public void CountEntry()
    {
        if (++_entries > MaxEntries)
        {
            throw TooLarge($"it has more than {MaxEntries} entries");
        }
    }

    /// <summary>Keeps the file if its name or its first bytes identify a command. Does not dispose the stream.</summary>
    /// <returns>The content that was kept, if any.</returns>
    public byte[]? Add(string path, long length, Func<Stream> open)
    {
        if (BundleLayout.CommandOf(path) is not { } command)
        {
            NoteOtherFile(path);
            return length > 0 && BundleLayout.MayBeRenamed(path) && !HasTooManyRenamed ? AddRenamed(path, length, open()) : null;
        }

        if (FindProblem(path, length) is { } obvious)
        {
            AddUnusable(path, obvious);
            return null;
        }

        var stream = open();
        var head = ReadHead(stream, length);
        if (CommandOutput.FindProblem(head) is { } problem)
        {
            AddUnusable(path, problem);
            return null;
        }

        DropRenamedUnlessRoomFor(length);
        if (KeptBytes + length > MaxKeptBytes)
        {
            throw TooLarge($"its JSON dumps have more than {MaxKeptBytes / SnapshotFormat.Mebibyte} MiB");
        }

        var content = ReadRest(stream, head, length);
        Keep(new BundleFile(path, command, content));
        return content;
    }

    /// <summary>Does nothing unless the file's name is known.</summary>
    public void AddUnusable(string path, string problem)
    {
        if (BundleLayout.CommandOf(path) is { } command)
        {
            DropRenamedUnlessRoomFor(0);
            Keep(new BundleFile(path, command, default) { Problem = problem });
        }
    }

    private static string? FindProblem(string path, long length) => length switch
    {
        _ when path.EndsWith(".tailed", StringComparison.Ordinal) => "was cut off by the size limit of sos",

        // Pipes and devices also have no length, so they are never opened.
        <= 0 => "is empty",
        > MaxFileBytes => $"exceeds the limit of {MaxFileBytes / SnapshotFormat.Mebibyte} MiB",
        _ => null,
    };

    private static byte[] ReadHead(Stream stream, long length) => ReadRest(stream, [], Math.Min(length, ReportText.HeadBytes));

    private static byte[] ReadRest(Stream stream, byte[] head, long length)
    {
        var content = new byte[length];
        head.CopyTo(content, 0);
        stream.ReadExactly(content.AsSpan(head.Length));
        return content;
    }

    private byte[]? AddRenamed(string path, long length, Stream stream)
    {
        var head = ReadHead(stream, length);
        if (CommandOutput.Recognize(head) is not { } command)
        {
            return null;
        }

        var problem = FindProblem(path, length) ?? CommandOutput.FindProblem(head);
        DropRenamedUnlessRoomFor(problem is null ? length : 0);
        if (HasTooManyRenamed)
        {
            return null;
        }

        var content = problem is null ? ReadRest(stream, head, length) : null;
        Keep(new BundleFile(path, command, content) { IsRenamed = true, Problem = problem });
        return content;
    }

    /// <summary>A collection of old dumps must not make the files with the usual names unreadable.</summary>
    private void DropRenamedUnlessRoomFor(long length)
    {
        if (KeptBytes + length > MaxKeptBytes || _files.Count == MaxKnownFiles)
        {
            HasTooManyRenamed = true;
            _files.RemoveAll(static file => file.IsRenamed);
        }
    }

    private void Keep(BundleFile file) =>
        _files.Add(_files.Count < MaxKnownFiles ? file : throw TooLarge($"it has more than {MaxKnownFiles} dumps"));

    private void NoteOtherFile(string path)
    {
        HasSnapshotManifest |= Path.GetFileName(path) == SnapshotFormat.ManifestEntry;

        // Those in deeper folders are rotated logs.
        if (path.AsSpan().Count('/') <= 1 && Path.GetExtension(path) is ".tar" or ".gz" or ".tgz" or ".xz" or ".zip" or ".snapshot")
        {
            InnerArchive ??= SnapshotFormat.Printable(path);
        }
    }
}
