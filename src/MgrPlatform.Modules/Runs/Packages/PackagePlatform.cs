using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>
/// Finds files in a plugin that were built for another CPU, Python or .NET. Loading the module would not reveal them, because a library may
/// be imported only when it is needed. Python's tagged extensions are not judged: Python ignores those for another version or CPU, and many
/// libraries work without theirs. The runner explains an import that fails for lack of one.
/// </summary>
/// <param name="Python">The interpreter's version; null when the plugin has no use for one.</param>
internal sealed partial record PackagePlatform(Architecture Processor, Version DotNet, Version? Python)
{
    private const int HeadLength = 16 * 1024;
    private const int ElfMachine = 18;

    /// <returns>An error message that names the incompatible file; null when there is none.</returns>
    public string? FindIncompatibility(string folder, IEnumerable<string> files)
    {
        var buffer = new byte[HeadLength];
        List<(string File, string Processor)> programs = [];
        foreach (var file in files.Where(static file => !TaggedExtension().IsMatch(file)))
        {
            using var stream = File.OpenRead(Path.Combine(folder, file));
            var head = buffer.AsSpan(0, stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
            if (head.Length > ElfMachine + 1 && head.StartsWith("\u007fELF"u8))
            {
                // Works in either byte order, because all known values are below 256.
                programs.Add((file, NameOf(head[ElfMachine] | head[ElfMachine + 1])));
            }

            if (FindWrongVersion(file, head) is { } wrong)
            {
                return $"'{file}' {wrong}";
            }
        }

        // A library may bring programs for many platforms, named in any way. It is refused only if none of them fits.
        var own = Processor.ToString().ToLowerInvariant();
        return programs.GroupBy(static program => LibraryOf(program.File))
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

    /// <summary>The lowest version that the pattern finds.</summary>
    private static Version? Find(Regex pattern, string text) =>
        pattern.Matches(text).Min(static found => Version.Parse($"{found.Groups[1]}.{found.Groups[2]}"));

    /// <summary>The npm or Python package, or else the file itself. Names that differ only in a platform are the same.</summary>
    private static string LibraryOf(string file) =>
        PlatformWord().Replace(Library().Match(file) is { Success: true } library ? library.Value : file, "");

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

        return file.Contains(".dist-info/", StringComparison.Ordinal) && Path.GetFileName(file) is "METADATA" or "WHEEL"
            && Find(OldestPython(), Encoding.UTF8.GetString(head)) is { } oldest && oldest > Python
            ? $"needs Python {oldest} or later, but this host has {Python}"
            : null;
    }

    [GeneratedRegex(@"^((.*/)?node_modules/(@[^/]+/)?|site-packages/)[^/]+/")]
    private static partial Regex Library();

    [GeneratedRegex(
        """
        (?<=(^|/)runtimes/)[^/]+ | (?<=(^|/)prebuilds/).*
        | [-_.]? (x86[-_]64 | x64 | amd64 | aarch64 | arm64)
        | [-_.]? (?<![a-z]) (x86 | ia32 | i[3-6]86 | arm(v[5-8]l?|hf|el)? | riscv64d? | ppc64(le|el)? | powerpc64(le)? | s390x
            | loong(arch)?64 | mips(64)?(el)? | linux(musl)? | musl(eabihf)? | gnu(eabihf)? | glibc | android(eabi)? | eabi
            | (free|open|net)bsd | sunos) (?![a-z])
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex PlatformWord();

    [GeneratedRegex(@"\.NETCoreApp,Version=v([0-9]{1,3})\.([0-9]{1,3})")]
    private static partial Regex Framework();

    [GeneratedRegex(@"\.cpython-[^/]*\.so$")]
    private static partial Regex TaggedExtension();

    /// <summary>Only a wheel for the stable ABI names its oldest Python in its tag. Any other tag names that of its extensions.</summary>
    [GeneratedRegex(@"^(?:Requires-Python:.*>= ?|Tag: cp(?=[0-9]+-abi3))(3)\.?([0-9]{1,3})", RegexOptions.Multiline)]
    private static partial Regex OldestPython();
}
