using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Recognizes the builds that NuGet and npm libraries ship for platforms that mgrp does not run on.</summary>
public static partial class ForeignBuilds
{
    /// <param name="path">An entry of a library or of the output of <c>dotnet publish</c>, by its path in the package.</param>
    public static bool Contains(string path, bool isDirectory)
    {
        var isAddon = !isDirectory && Path.GetExtension(path) == ".node";
        string[] words = path.Split('/') switch
        {
            ["runtimes", var name] when isDirectory => name.Split('-', '.'),
            ["node_modules", _, .., "prebuilds", var name] when isDirectory || isAddon => name.Split('-', '.'),

            // Inside a platform's directory, the addon has a name of its own choice, and tags such as that of the C library.
            ["node_modules", _, .., "prebuilds", _, var name] when isAddon => name.Split('.')[1..],
            _ => [],
        };

        // Keep the builds for this machine's platform, because mgrp may have been built from source for it. Unrecognized names
        // are kept too.
        var own = RuntimeInformation.RuntimeIdentifier.Split('-');
        return words.Except(own).Any(ForeignWord().IsMatch);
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
