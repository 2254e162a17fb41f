using System.Diagnostics;

namespace MgrPlatform.TestKit;

/// <summary>Skips a test that needs more than .NET and Python. In CI, <c>.ci/results</c> turns such a skip into a failure.</summary>
public static class Require
{
    // xunit reports an exception with this prefix as a skip. The benchmarks use this project too, so it does not reference xunit.
    private const string SkipPrefix = "$XunitDynamicSkip$";

    private static readonly Lazy<bool> IsNodeSupported = new(ProbeNode);

    public static void Program(string name)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        SkipUnless(folders.Any(folder => File.Exists(Path.Combine(folder, name))), $"needs {name} on the PATH");
    }

    /// <summary>For a theory with one row per module runtime. Only <c>node</c> and <c>c</c> need anything.</summary>
    public static void Runtime(string runtime)
    {
        if (runtime == "node")
        {
            Program("node");
            SkipUnless(IsNodeSupported.Value, "needs Node.js 26 or later");
        }
        else if (runtime == "c")
        {
            Program("cc");
            SkipUnless(File.Exists("/usr/include/jansson.h"), "needs libjansson-dev");
        }
    }

    public static void TypeScript() => SkipUnless(
        File.Exists(Path.Combine(AppContext.BaseDirectory, "sdk/javascript/vendor/babel-parser.js")),
        "needs TypeScript support, which is built only with npm and Node.js 26 or later");

    private static bool ProbeNode()
    {
        using var node = Process.Start("node", ["-e", "process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)"]);
        if (!node.WaitForExit(TimeSpan.FromMinutes(1)))
        {
            node.Kill();
            throw new TimeoutException("node did not report its version within a minute");
        }

        return node.ExitCode == 0;
    }

    private static void SkipUnless(bool isMet, string reason)
    {
        if (!isMet)
        {
            throw new InvalidOperationException(SkipPrefix + reason);
        }
    }
}
