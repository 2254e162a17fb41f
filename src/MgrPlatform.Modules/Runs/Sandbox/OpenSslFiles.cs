using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>
/// The files that OpenSSL reads at its start: its configuration, what that includes, and providers. If one is hidden, Node.js exits
/// and Python silently leaves FIPS mode. Each is granted singly, because private keys are often stored next to them.
/// </summary>
internal sealed partial class OpenSslFiles
{
    private const int MaxFiles = 256, MaxFileBytes = 1 << 20, MaxValueLength = 4096;
    private const string DefaultSection = "default";

    private static readonly string[] DefaultFiles = ["/etc/ssl/openssl.cnf", "/etc/pki/tls/openssl.cnf", "/usr/local/ssl/openssl.cnf"];

    private readonly IReadOnlyDictionary<string, string> _environment;
    private readonly Dictionary<(string Section, string Name), string> _variables = [];
    private string _section = DefaultSection;
    private string _includeDirectory = "";

    /// <param name="environment">The module's variables.</param>
    /// <param name="directory">The directory of the interpreter's own OpenSSL, if that is known.</param>
    public OpenSslFiles(IReadOnlyDictionary<string, string> environment, string? directory = null)
    {
        _environment = environment;
        var own = directory is null ? "" : Path.Combine(directory, "openssl.cnf");
        foreach (var file in (string[])[environment.GetValueOrDefault("OPENSSL_CONF", ""), own, .. DefaultFiles])
        {
            (_section, _includeDirectory) = (DefaultSection, "");
            _variables.Clear();
            ReadConfiguration(file);
        }

        foreach (var variable in (string[])["OPENSSL_MODULES", "OPENSSL_ENGINES"])
        {
            Array.ForEach(List(environment.GetValueOrDefault(variable, ""), ".so"), library => Add(library));
        }
    }

    public HashSet<string> Files { get; } = [];

    /// <summary>Included directories, which must be listed but not read.</summary>
    public HashSet<string> Directories { get; } = [];

    private static string[] List(string directory, params string[] extensions)
    {
        try
        {
            var files = Path.IsPathRooted(directory) && Directory.Exists(directory) ? Directory.GetFiles(directory) : [];
            return Array.FindAll(files, file => extensions.Contains(Path.GetExtension(file), StringComparer.OrdinalIgnoreCase));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // An unconfined module could not list it either.
        }
    }

    private static string ReadText(string file)
    {
        try
        {
            var target = File.ResolveLinkTarget(file, returnFinalTarget: true) as FileInfo;
            var length = (target is { Exists: true } ? target : new FileInfo(file)).Length;
            return length is > 0 and <= MaxFileBytes ? File.ReadAllText(file) : ""; // A device or a FIFO has no length.
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>A relative path starts at the module's own directory, which it may read anyway.</summary>
    private bool Add(string file) => Files.Count < MaxFiles && Path.IsPathRooted(file) && File.Exists(file) && Files.Add(file);

    private void ReadConfiguration(string file)
    {
        if (!Add(file))
        {
            return;
        }

        var text = ReadText(file).ReplaceLineEndings("\n").Replace("\\\n", "", StringComparison.Ordinal);
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (line[0] == '[')
            {
                _section = line[1..].Split(']')[0].Trim();
            }
            else if (line[0] != '#' && line.AsSpan().IndexOfAny("= \t") is > 0 and var end)
            {
                ReadSetting(line[..end], ValueSyntax().Replace(line[end..].TrimStart('=', ' ', '\t'), Expand).TrimEnd());
            }
        }
    }

    private void ReadSetting(string name, string value)
    {
        _variables[(_section, name)] = value.Length <= MaxValueLength ? value : "";
        switch (name)
        {
            case ".include":
                Include(Path.Combine(_environment.GetValueOrDefault("OPENSSL_CONF_INCLUDE", _includeDirectory), value));
                break;
            case ".pragma" when value.Split(':', 2, StringSplitOptions.TrimEntries) is ["includedir", var directory]:
                _includeDirectory = directory;
                break;
            case "module" or "dynamic_path":
                Add(value);
                break;
        }
    }

    private void Include(string path)
    {
        if (Path.IsPathRooted(path) && Directory.Exists(path) && Directories.Add(path))
        {
            Array.ForEach(List(path, ".cnf", ".conf"), ReadConfiguration);
        }

        ReadConfiguration(path);
    }

    private string Expand(Match match)
    {
        if (match.Groups["name"] is not { Success: true, Value: var name })
        {
            return match.Groups["literal"].Value;
        }

        var section = match.Groups["section"] is { Success: true } given ? given.Value : _section;
        return _variables.GetValueOrDefault((section, name))
            ?? (section == "ENV" ? _environment.GetValueOrDefault(name) : null)
            ?? _variables.GetValueOrDefault((DefaultSection, name), "");
    }

    /// <summary>Quoted text, an escaped character, a comment or a variable.</summary>
    [GeneratedRegex(
        """
        "(?<literal>[^"]*)" | '(?<literal>[^']*)' | \\(?<literal>.) | \#.*
        | \$ [{(]? ((?<section>\w+)::)? (?<name>\w+) [})]?
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ValueSyntax();
}
