using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Recognizes the directories in which NuGet and npm libraries ship builds for platforms that mgrp does not run on.</summary>
public static partial class ForeignBuilds
{
    /// <param name="path">A directory of a library or of the output of <c>dotnet publish</c>, by its path in the package.</param>
    public static bool Contains(string path)
    {
        var parts = path.Split('/');
        if (parts is not (["runtimes", _] or ["node_modules", _, .., "prebuilds", _]))
        {
            return false;
        }

        // Keep the builds for this machine's platform, because mgrp may have been built from source for it. Unrecognized names
        // are kept too.
        var own = RuntimeInformation.RuntimeIdentifier.Split('-');
        return parts[^1].Split('-', '.').Except(own).Any(ForeignWord().IsMatch);
    }

    [GeneratedRegex(
        """
        ^( win[0-9]* | osx | darwin | maccatalyst | (ios|tvos)(simulator)? | android | bionic | browser | wasi | (free|open|net)bsd
        | illumos | solaris | sunos | aix | alpine | (linux)?musl
        | x86 | ia32 | arm(el|hf|v[5-7]l?)? | mips(64)?(el)? | ppc64le | s390x | riscv64 | loongarch64 )$
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ForeignWord();
}
