using MgrPlatform.Snapshots.Reports;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>The files of one run of a collector. It remembers which of them were used.</summary>
internal sealed class CollectorRun(IEnumerable<BundleFile> files)
{
    private readonly ILookup<string, BundleFile> _files = files.ToLookup(static file => file.Command);
    private readonly List<string> _used = [];

    public IEnumerable<string> UsedNames => _used;

    /// <summary>Converts the first usable output of a command; null if there is none.</summary>
    public T? Read<T>(string command, Func<ReportValue, T> convert)
        where T : class => Read(command, (_, json) => convert(json));

    public T? Read<T>(string command, Func<BundleFile, ReportValue, T> convert)
        where T : class
    {
        foreach (var file in _files[command])
        {
            if (file.Read(json => convert(file, json)) is { } value)
            {
                _used.Add(Path.GetFileName(file.Path));
                return value;
            }
        }

        return null;
    }

    public bool Has(string command) => _files.Contains(command);

    /// <summary>Prevents further reads of the files that may have been collected together with this one.</summary>
    public void RejectNeighbors(BundleFile stray, string problem)
    {
        // A file with a name of its own was added by hand, and shows nothing about the files that a collector has named.
        foreach (var file in _files.SelectMany(static group => group).Where(file => file.IsRenamed || !stray.IsRenamed))
        {
            file.Problem ??= problem;
        }
    }

    /// <summary>Why a read returned null.</summary>
    public string WhyMissing(string command)
    {
        // Collectors store a plain text version and links next to the JSON, whose own problem matters more.
        var file = _files[command].Where(static file => file.Problem is not null)
            .MinBy(static file => (file.Problem == BundleFolder.IsLink, file.Problem == CommandOutput.NotJson));
        return file is null ? "no file has it" : $"{file.Path} {file.Problem}";
    }

    /// <summary>The omission for a command without usable output.</summary>
    public string DescribeMissing(string command) =>
        $"{ClusterSnapshot.MissingOutput(command)}: {WhyMissing(command)}. Collect it with {BundleLayout.HowToSave(command)}.";
}
