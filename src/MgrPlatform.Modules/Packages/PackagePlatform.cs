using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Packages;

/// <summary>
/// Finds what in a plugin was built for another processor, Python or .NET. To load the module would not show it: a library may be imported
/// only when it is needed.
/// </summary>
/// <param name="Python">The interpreter's version; null when the plugin has no use for one.</param>
internal sealed partial record PackagePlatform(Architecture Processor, Version DotNet, Version? Python)
{
    private const int HeadLength = 16 * 1024;
    private const int ElfMachine = 18;

    /// <returns>A sentence that names the file; null when all fits.</returns>
    public string? FindMisfit(string folder, IEnumerable<string> files)
    {
        var buffer = new byte[HeadLength];
        List<(string File, string Processor)> programs = [];
        foreach (var file in files)
        {
            using var stream = File.OpenRead(Path.Combine(folder, file));
            var head = buffer.AsSpan(0, stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
            if (head.Length > ElfMachine + 1 && head.StartsWith("\u007fELF"u8))
            {
                // In either byte order: the numbers that we know are below 256.
                programs.Add((file, NameOf(head[ElfMachine] | head[ElfMachine + 1])));
            }

            if (FindWrongVersion(file, head) is { } wrong)
            {
                return $"'{file}' {wrong}";
            }
        }

        // Libraries of npm and NuGet bring one file for each processor: one of a kind must fit.
        var own = Processor.ToString().ToLowerInvariant();
        return programs.GroupBy(static program => PlatformWord().Replace(program.File, ""))
            .FirstOrDefault(kind => kind.All(program => program.Processor != own))?.First() is { } foreign
            ? $"'{foreign.File}' is built for {foreign.Processor}, but this host's CPU is {own}"
            : null;
    }

    private static string NameOf(int machine) => machine switch
    {
        3 => "x86",
        21 => "ppc64le",
        22 => "s390x",
        40 => "arm",
        62 => "x64",
        183 => "arm64",
        243 => "riscv64",
        _ => "an unknown CPU",
    };

    private static Version? Find(Regex pattern, string text) =>
        pattern.Match(text) is { Success: true } found ? Version.Parse($"{found.Groups[1]}.{found.Groups[2]}") : null;

    private string? FindWrongVersion(string file, ReadOnlySpan<byte> head)
    {
        if (file.EndsWith(".deps.json", StringComparison.Ordinal))
        {
            return Find(Framework(), Encoding.UTF8.GetString(head)) is { } target && target > DotNet
                ? $"is built for .NET {target}, but this host has {DotNet.ToString(2)}"
                : null;
        }

        if (Python is null)
        {
            return null;
        }

        if (Find(Extension(), file) is { } exact && (exact.Major, exact.Minor) != (Python.Major, Python.Minor))
        {
            return $"is built for Python {exact}, but this host has {Python}";
        }

        return file.Contains(".dist-info/", StringComparison.Ordinal) && Path.GetFileName(file) is "METADATA" or "WHEEL"
            && Find(OldestPython(), Encoding.UTF8.GetString(head)) is { } oldest && oldest > Python
            ? $"needs Python {oldest} or later, but this host has {Python}"
            : null;
    }

    [GeneratedRegex(@"(?<=(^|/)runtimes/)[^/]+|(?<=(^|/)prebuilds/).*|x86_64|x64|amd64|aarch64|arm64")]
    private static partial Regex PlatformWord();

    [GeneratedRegex(@"\.NETCoreApp,Version=v([0-9]{1,3})\.([0-9]{1,3})")]
    private static partial Regex Framework();

    [GeneratedRegex(@"\.cpython-(3)([0-9]{1,3})[a-z]*-[^/]*\.so$")]
    private static partial Regex Extension();

    [GeneratedRegex(@"^(?:Requires-Python:.*>= ?|Tag: cp)(3)\.?([0-9]{1,3})", RegexOptions.Multiline)]
    private static partial Regex OldestPython();
}
