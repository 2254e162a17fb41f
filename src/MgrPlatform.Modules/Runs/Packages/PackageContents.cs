using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>
/// The first entry of a package, and what its signature is made over: every file with its size and checksum, in the archive's order.
/// All limits are checked here, before a file is written.
/// </summary>
public sealed partial record PackageContents(
    int Format, string Name, string Version, string Description, string Language, IReadOnlyList<PackageFile> Files)
{
    public const int CurrentFormat = 1;
    public const string Extension = ".mgrp";
    public const int MaxFiles = 20_000;
    public const long MaxUnpackedBytes = 512L << 20;
    public const long MaxPackedBytes = 256L << 20;

    /// <summary>A larger package is not kept by the monitors.</summary>
    public const int MaxStoredBytes = 8 << 20;

    internal const string EntryName = "contents.json";
    internal const string SignatureName = "contents.sig";
    internal const int MaxEntryLength = 8 << 20;

    private const int MaxPathLength = 1000;
    private const int MaxPathDepth = 32;

    [JsonIgnore]
    public string FileName => $"{Name}-{Version}{Extension}";

    /// <exception cref="CommandException">It is not a valid list, or exceeds a limit.</exception>
    internal static PackageContents Parse(ReadOnlySpan<byte> json)
    {
        var contents = PackageJson.Read(json, PackageJson.Default.PackageContents, CurrentFormat, EntryName);
        contents.Check();
        return contents;
    }

    /// <summary>Whether the packages differ at most in their manifests.</summary>
    internal bool HasSameCode(PackageContents other) => Files.Where(IsCode).SequenceEqual(other.Files.Where(IsCode));

    internal static bool IsName(string text) => !text.EndsWith('\n') && ManifestReader.NamePattern().IsMatch(text);

    internal static bool IsChecksum(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    internal static CommandException TooManyFiles() =>
        new(Errno.FileTooBig, $"the package has more than {MaxFiles} files or folders; remove those that are not needed");

    internal void Check()
    {
        if (!IsName(Name) || !VersionPattern().IsMatch(Version))
        {
            throw new CommandException(
                Errno.Invalid,
                $"invalid name {Quote(Name)} or version {Quote(Version)}; "
                    + "a package needs a name such as tape_robot and a version such as 1.2.0-rc.1");
        }

        HashSet<string> files = [], folders = [];
        long size = 0;
        foreach (var file in Files)
        {
            if (file is null || !IsInside(file.Path) || !files.Add(file.Path))
            {
                throw new CommandException(
                    Errno.Invalid, $"the path {Quote(file?.Path ?? "")} leaves the module's folder, is too long, or is listed twice");
            }

            for (var folder = Path.GetDirectoryName(file.Path); folder is { Length: > 0 } && folders.Add(folder);)
            {
                folder = Path.GetDirectoryName(folder);
            }

            if (Math.Max(files.Count, folders.Count) > MaxFiles)
            {
                throw TooManyFiles();
            }

            if (file.Size is < 0 or > MaxUnpackedBytes || (size += file.Size) > MaxUnpackedBytes)
            {
                throw new CommandException(Errno.FileTooBig, $"the package unpacks to more than {MaxUnpackedBytes >> 20} MiB");
            }
        }

        if (files.FirstOrDefault(folders.Contains) is { } both)
        {
            throw new CommandException(Errno.Invalid, $"the package has {Quote(both)} as a file and as a folder");
        }
    }

    internal static string Quote(string text) => $"'{ModuleText.Printable(text)}'";

    private static bool IsCode(PackageFile file) => file.Path != PluginManifest.FileName;

    private static bool IsInside(string path) =>
        path.Length <= MaxPathLength && !path.Any(char.IsControl)
        && path.Split('/') is { Length: <= MaxPathDepth } parts && !parts.Any(static part => part is "" or "." or "..");

    [GeneratedRegex(@"^[0-9A-Za-z][0-9A-Za-z.+_~-]{0,63}\z")]
    private static partial Regex VersionPattern();
}
