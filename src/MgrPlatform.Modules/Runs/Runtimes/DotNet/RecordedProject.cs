using System.Diagnostics;
using System.Security.Cryptography;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>What <c>RecordBuild.targets</c> has recorded about one project of a build.</summary>
internal sealed class RecordedProject
{
    private const string Reference = "/reference:";

    /// <summary>These write into <c>obj</c>, where a later MSBuild would take the files for its own.</summary>
    private static readonly string[] OutputOptions = ["/out:", "/refout:", "/pdb:", "/doc:", "/errorlog:"];

    private readonly ILookup<string, string> _record;
    private readonly ILookup<string, string> _compilation;

    /// <param name="output">The directory with the build's assemblies.</param>
    public RecordedProject(string file, string output)
    {
        _record = ReadPairs(file);
        _compilation = ReadPairs(Path.Combine(Directory, Value("compilation").Replace('\\', '/')));
        Sources = [.. _record["source"]];
        OtherInputs = [.. _record["input"]];

        var built = Path.Combine(output, Assembly);
        IsRepeatable = Arguments.Any() && File.Exists(Value("compiler")) && File.Exists(Value("dotnet")) && File.Exists(built)
            && _compilation["hash"].Contains(Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(built))));
    }

    public string Directory => Value("directory");

    /// <summary>A file name. It is empty if the project's build has failed.</summary>
    public string Assembly => Value("assembly");

    public HashSet<string> Sources { get; }

    /// <summary>The files that MSBuild itself reads or copies.</summary>
    public HashSet<string> OtherInputs { get; }

    public IEnumerable<string> Wildcards => _record["wildcard"];

    public IEnumerable<string> DataFiles => _record["data"];

    public IEnumerable<string> StateFiles => _record["state"];

    /// <summary>The reasons why the build may read more than is recorded.</summary>
    public IEnumerable<string> UnknownInputs => _record["unknown"];

    /// <summary>The compiler alone produces the assembly. No later step rewrites or merges it.</summary>
    public bool IsRepeatable { get; }

    private IEnumerable<string> Arguments => _compilation["argument"];

    public bool References(RecordedProject other) => Arguments.Any(argument => other.IsReferencedBy(argument));

    /// <summary>The other project is a source generator or a resource of this one.</summary>
    public bool UsesOtherwise(RecordedProject other) => other != this && Arguments.Any(argument =>
        !argument.StartsWith(Reference, StringComparison.Ordinal) && argument.Contains($"/{other.Assembly}", StringComparison.Ordinal));

    /// <summary>Makes the next MSBuild compile. It would skip a source that was replaced with an older file, such as a backup.</summary>
    public void MarkOutdated()
    {
        const string Output = "/out:";
        var option = Arguments.FirstOrDefault(static argument => argument.StartsWith(Output, StringComparison.Ordinal));
        if (option is not null && Path.Combine(Directory, option[Output.Length..].Trim('"')) is var compiled && File.Exists(compiled))
        {
            File.Delete(compiled);
        }
    }

    /// <summary>Writes a response file, and returns the command that compiles the project with it.</summary>
    /// <param name="recompiled">The projects whose current assemblies are only in <paramref name="output"/>.</param>
    public ProcessStartInfo PrepareCompiler(string output, IEnumerable<RecordedProject> recompiled, string responseFile)
    {
        var assembly = Path.Combine(output, Assembly);
        List<string> lines = ["/nologo", $"/out:\"{assembly}\""];
        if (Path.ChangeExtension(assembly, ".xml") is var documentation && File.Exists(documentation)
            && Arguments.Any(static argument => argument.StartsWith("/doc:", StringComparison.Ordinal)))
        {
            lines.Add($"/doc:\"{documentation}\"");
        }

        // Analyzers take several times as long as the compilation, so they run only if they can fail the build.
        if (!AnalyzerErrors.ArePossible(Arguments, Directory))
        {
            lines.Add("/skipanalyzers+");
        }

        foreach (var argument in Arguments.Where(static argument => argument != "/noconfig" && !IsOutput(argument)))
        {
            if (recompiled.FirstOrDefault(project => project.IsReferencedBy(argument)) is { } referenced)
            {
                var optionAndAlias = argument[..argument.IndexOfAny(['/', '"'], Reference.Length)];
                lines.Add($"{optionAndAlias}\"{Path.Combine(output, referenced.Assembly)}\"");
            }
            else
            {
                lines.Add(argument.Contains('"', StringComparison.Ordinal) ? argument : $"\"{argument}\"");
            }
        }

        File.WriteAllLines(responseFile, lines);
        string[] server = Value("server").Equals("false", StringComparison.OrdinalIgnoreCase) ? [] : ["/shared"];
        return new ProcessStartInfo(Value("dotnet"), ["exec", Value("compiler"), "/noconfig", .. server, $"@{responseFile}"])
        {
            WorkingDirectory = Directory,
            Environment = { ["DOTNET_HOST_PATH"] = Value("dotnet") }, // It starts the compiler server again after an idle time.
        };
    }

    private static bool IsOutput(string argument) => OutputOptions.Any(option => argument.StartsWith(option, StringComparison.Ordinal));

    private static ILookup<string, string> ReadPairs(string file) => (File.Exists(file) ? File.ReadAllLines(file) : [])
        .Select(static line => line.Split('=', 2))
        .ToLookup(static pair => pair[0], static pair => pair[^1]);

    private bool IsReferencedBy(string argument) =>
        argument.StartsWith(Reference, StringComparison.Ordinal) && Path.GetFileName(argument.TrimEnd('"')) == Assembly;

    private string Value(string key) => _record[key].FirstOrDefault("");
}
