using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Decides from the compiler's arguments whether a project's settings let an analyzer fail the build.</summary>
internal static partial class AnalyzerErrors
{
    /// <param name="directory">The project's directory, against which relative paths are resolved.</param>
    public static bool ArePossible(IEnumerable<string> arguments, string directory) => arguments.Any(argument =>
        argument.Split(':', 2) switch
        {
            ["/warnaserror+" or "/warnaserror"] => true,
            ["/warnaserror+" or "/warnaserror", var codes] =>
                codes.Split(',', ';').Any(static code => !CodeOfNoAnalyzer().IsMatch(code.Trim('"', ' '))),
            ["/analyzerconfig", var file] => SetsErrorSeverity(Path.Combine(directory, file.Trim('"'))),
            ["/ruleset", _] => true, // It can include further files.
            _ => false,
        });

    private static bool SetsErrorSeverity(string path)
    {
        try
        {
            return ErrorSeverity().IsMatch(File.ReadAllText(path));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    // The compiler's own codes, NuGet's, and those of obsolete APIs. The .NET SDK lists NU1605 and SYSLIB0011 for every project.
    [GeneratedRegex("^(|nullable|(CS|NU)?[0-9]+|SYSLIB0[0-9]{3})$", RegexOptions.IgnoreCase)]
    private static partial Regex CodeOfNoAnalyzer();

    // Such as "dotnet_diagnostic.CA2200.severity = error" or "csharp_prefer_braces = true:error".
    [GeneratedRegex(@"^[ \t]*[\w.-]+[ \t]*=([^#;\n]*:)?[ \t]*error\b", RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex ErrorSeverity();
}
