using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>The packages of a folder, listed in a file in that folder.</summary>
public sealed record PackageIndex(int Format, IReadOnlyList<IndexEntry> Modules)
{
    public const int CurrentFormat = 1;

    public const string FileName = "index.json";

    internal const int MaxBytes = 4 << 20;

    /// <exception cref="CommandException">One of them is damaged, or two claim one version.</exception>
    public static PackageIndex Of(string folder)
    {
        List<IndexEntry> entries = [.. Directory.GetFiles(folder, "*" + PackageContents.Extension).Order().Select(Describe)];
        return entries.GroupBy(static entry => (entry.Name, entry.Version)).FirstOrDefault(static same => same.Count() > 1) is { } twice
            ? throw new CommandException(
                Errno.Exists,
                $"{string.Join(" and ", twice.Select(static entry => entry.File))} have the same name and version; remove one")
            : new PackageIndex(CurrentFormat, entries);
    }

    public ReadOnlyMemory<byte> ToJson() =>
        JsonBytes.Write(json => JsonSerializer.Serialize(json, this, PackageJson.Default.PackageIndex), isPretty: true, endsLine: true);

    public static PackageIndex Parse(ReadOnlyMemory<byte> file)
    {
        var json = Encoding.UTF8.GetBytes(SavedText.Of(file));
        var index = PackageJson.Read(json, PackageJson.Default.PackageIndex, CurrentFormat, "the index");
        return index.Modules.All(static entry => entry is not null && PackageContents.IsName(entry.Name)
            && entry.File.EndsWith(PackageContents.Extension, StringComparison.Ordinal) && entry.File.IndexOfAny(['/', '\0']) < 0)
            ? index
            : throw new CommandException(
                Errno.Invalid,
                "the index has an entry with an invalid module name or file name; recreate it with 'mgrp module index FOLDER'");
    }

    /// <summary>Without a version the newest release; a pre-release only when there is nothing else.</summary>
    public IndexEntry? Find(string name, string? version)
    {
        var entries = Modules.Where(entry => entry.Name == name).ToList();
        if (version is not null)
        {
            return entries.Find(entry => entry.Version == version) ?? entries.Find(entry => PackageVersion.AreSame(entry.Version, version));
        }

        var releases = entries.FindAll(static entry => PackageVersion.Of(entry.Version).IsRelease);
        return (releases.Count > 0 ? releases : entries).MaxBy(static entry => PackageVersion.Of(entry.Version), PackageVersion.Order);
    }

    private static IndexEntry Describe(string file)
    {
        try
        {
            using var package = PackageReader.Open(file);
            package.Verify();
            var contents = package.Contents;
            return new IndexEntry(
                contents.Name, contents.Version, contents.Description, contents.Language, Path.GetFileName(file), Checksum.OfFile(file));
        }
        catch (CommandException error)
        {
            throw new CommandException(error.Errno, $"{file}: {error.Message}");
        }
    }
}
