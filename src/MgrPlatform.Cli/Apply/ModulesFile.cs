using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Apply;

/// <summary>Reads the file of <c>module apply</c>, and finds the mistakes that need no cluster.</summary>
/// <param name="problems">Receives the mistakes.</param>
internal sealed class ModulesFile(string path, List<ApplyException> problems)
{
    private const string CurrentFormat = "1";
    private const int MaxLength = 256 * 1024;
    private const int MaxModules = 500;
    private const int MaxOptions = 1000;

    private static readonly string[] ModuleKeys =
        ["version", "file", "url", "sha256", "enabled", "mode", "options", "grant", "restore_data", "force", "no_data_copy"];

    /// <exception cref="ApplyException">The file cannot be parsed, has another format, or has too many mistakes.</exception>
    public List<WantedModule> Read()
    {
        var root = FileNode.Parse(ReadText());
        var format = root.Find("format") ?? throw new ApplyException(1, $"the file needs the line 'format: {CurrentFormat}'");
        if (format.Text != CurrentFormat)
        {
            throw new ApplyException(format.Line, $"format must be exactly {CurrentFormat}; a later format needs a newer mgrp");
        }

        CheckKeys(root, ["format", "modules"]);
        var modules = MembersOf(root.Find("modules") ?? throw new ApplyException(1, "the file has no 'modules'"));
        return modules.Count <= MaxModules
            ? [.. modules.Select(ReadModule)]
            : throw new ApplyException(modules[MaxModules].Line, $"the file lists more than {MaxModules} modules");
    }

    private string ReadText()
    {
        if (path != "-" && !File.Exists(path))
        {
            throw new ApplyException(0, $"'{path}' is not a file; name a YAML or JSON file");
        }

        if (Path.GetExtension(path) == ".mgrp")
        {
            throw new ApplyException(0, $"'{path}' is a package; name it as the 'file' of a module in a YAML or JSON file");
        }

        // The reader follows a byte order mark, and replaces invalid bytes with U+FFFD.
        using var reader = new StreamReader(path == "-" ? Console.OpenStandardInput() : File.OpenRead(path), Encoding.UTF8);
        var buffer = new char[MaxLength + 1];
        var text = new string(buffer, 0, reader.ReadBlock(buffer));
        if (text.AsSpan().IndexOfAny('\0', '\uFFFD') is >= 0 and var invalid)
        {
            throw new ApplyException(text.AsSpan(0, invalid).Count('\n') + 1, "this is not UTF-8 text; save the file as UTF-8");
        }

        return text.Length <= MaxLength ? text : throw new ApplyException(1, $"the file is larger than {MaxLength >> 10} KiB");
    }

    private WantedModule ReadModule(FileNode entry)
    {
        Expect(PluginCatalog.IsValidName(entry.Key), entry, "is not a module name; use lowercase letters, digits and underscores");
        CheckKeys(entry, ModuleKeys);
        var wanted = new WantedModule(entry.Key, entry.Line)
        {
            Version = TextOf(entry.Find("version")),
            Url = TextOf(entry.Find("url")),
            Sha256 = TextOf(entry.Find("sha256"))?.ToLowerInvariant(),
            Mode = entry.Find("mode")?.Text,
            IsEnabled = BooleanOf(entry.Find("enabled")) ?? true,
            IsGranted = BooleanOf(entry.Find("grant")) ?? false,
            RestoresData = BooleanOf(entry.Find("restore_data")) ?? false,
            IsForced = BooleanOf(entry.Find("force")) ?? false,
            SkipsDataCopy = BooleanOf(entry.Find("no_data_copy")) ?? false,
            Options = MembersOf(entry.Find("options")),
        };
        var file = entry.Find("file");
        var isChecksum = wanted.Sha256 is null || (wanted.Sha256.Length == 64 && wanted.Sha256.All(char.IsAsciiHexDigit));
        Expect(!(wanted.IsForced && wanted.RestoresData), entry.Find("force"), "cannot be combined with restore_data");
        Expect(wanted.Options.Count <= MaxOptions, entry.Find("options"), $"has more than {MaxOptions} entries");
        Expect(wanted.Mode is "observe" or "act", entry.Find("mode"), "must be observe or act");
        Expect(isChecksum, entry.Find("sha256"), "must have 64 hexadecimal digits");
        Expect(file is not null || (wanted.Url ?? wanted.Version) is not null, entry.Find("sha256"), "needs a version, a file or a url");
        Expect(wanted.Sha256 is not null, entry.Find("url"), "needs a sha256");
        Expect(wanted.Url is null, file, "cannot be combined with url");
        foreach (var option in wanted.Options.Take(MaxOptions))
        {
            Expect(option.Text is not null, option, "needs a value; write \"\" for an empty one, and quote one that begins with '#'");

            // In the command that installs a package, such a name would be taken for a part of the previous option's value.
            var isName = OptionDeclaration.IsValidName(option.Key);
            Expect(isName || option.Text is null, option, "is not the name of an option; use letters, digits and underscores");
        }

        return TextOf(file) is null ? wanted : AddPackage(wanted, file!);
    }

    private WantedModule AddPackage(WantedModule wanted, FileNode file)
    {
        try
        {
            var package = Path.GetFullPath(file.Text!, Path.GetDirectoryName(Path.GetFullPath(path))!);
            if (new FileInfo(package).Length is 0 or > PackageContents.MaxStoredBytes)
            {
                Report(file, $"must be a package of up to {PackageContents.MaxStoredBytes >> 20} MiB; use url for a larger one");
                return wanted;
            }

            var sha256 = Checksum.OfFile(package);
            Expect(sha256 == (wanted.Sha256 ?? sha256), file, $"has the checksum {sha256}, which differs from sha256");
            return wanted with { File = package, Sha256 = sha256 };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            Report(file, $"cannot be read: {error.Message} It must be a package from 'mgrp module pack'.");
            return wanted;
        }
    }

    private void CheckKeys(FileNode mapping, string[] valid)
    {
        foreach (var unknown in MembersOf(mapping).Where(member => !valid.Contains(member.Key)))
        {
            var near = valid.FirstOrDefault(key => EditDistance.Between(key, unknown.Key) <= 2);
            Report(unknown, "is not a valid key here; " + (near is null ? $"use {string.Join(", ", valid)}" : $"did you mean '{near}'?"));
        }
    }

    private IReadOnlyList<FileNode> MembersOf(FileNode? node)
    {
        Expect(node?.Text is null, node, "must be followed by indented 'KEY: VALUE' lines");
        return node?.Members ?? [];
    }

    private bool? BooleanOf(FileNode? node)
    {
        Expect(node?.AsBoolean() is not null, node, "must be true or false");
        return node?.AsBoolean();
    }

    private string? TextOf(FileNode? node)
    {
        Expect(node?.Text is { Length: > 0 }, node, "needs a value");
        return node?.Text is { Length: > 0 } text ? text : null;
    }

    /// <param name="node">Null for an omitted key, which is never a mistake.</param>
    private void Expect(bool isValid, FileNode? node, string problem)
    {
        if (!isValid && node is not null)
        {
            Report(node, problem);
        }
    }

    private void Report(FileNode node, string problem) => problems.Add(problems.Count < ApplyReport.MaxProblems
        ? new ApplyException(node.Line, $"{node.Key} {problem}")
        : throw new ApplyException(node.Line, $"the file has more than {ApplyReport.MaxProblems} mistakes; the rest was not checked"));
}
