using System.Text.Json;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>The saved output of one command.</summary>
internal sealed class BundleFile(string path, string command, Memory<byte> content)
{
    /// <summary>The path in the bundle, safe to print.</summary>
    public string Path { get; } = SnapshotFormat.Printable(path);

    public string Run { get; } = BundleLayout.RunOf(path);

    public string Command => command;

    public int Length => content.Length;

    /// <summary>Whether only its content, and not its name, identifies the command.</summary>
    public bool IsRenamed { get; init; }

    /// <summary>Why the file is unusable, as the rest of a sentence that starts with its path. Null until a problem is found.</summary>
    public string? Problem { get; set; }

    /// <summary>Returns null and sets <see cref="Problem"/> if the content is not what <paramref name="convert"/> expects.</summary>
    public T? Read<T>(Func<ReportValue, T> convert)
        where T : class
    {
        if (Problem is not null)
        {
            return null;
        }

        try
        {
            using var document = DumpJson.Parse(CommandOutput.JsonOf(content));
            return convert(new ReportValue(document.RootElement));
        }
        catch (JsonException error)
        {
            Problem = $"has invalid JSON in line {error.LineNumber + 1}";
        }
        catch (Exception error) when (error is InvalidDataException or WireFormatException or InvalidOperationException)
        {
            Problem = $"is unusable, because {SnapshotFormat.Printable(error.Message)}";
        }

        return null;
    }
}
