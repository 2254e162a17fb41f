using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Commands.Tests;

/// <summary>Asks the installed official tool's code how it would bind words.</summary>
internal static class CephCli
{
    private const string Python = "/usr/bin/python3";
    private const string Library = "/usr/lib/python3/dist-packages/ceph_argparse.py";

    /// <summary>Skips the calling test where Ceph's tool is not installed; where CI runs it must be.</summary>
    internal static void Require()
    {
        var isInstalled = File.Exists(Python) && File.Exists(Library);
        if (!isInstalled && Environment.GetEnvironmentVariable("CI") == "true")
        {
            Assert.Fail($"CI needs {Python} and {Library}; install ceph-common");
        }

        Assert.SkipUnless(isInstalled, $"needs {Python} and {Library}; install ceph-common");
    }

    /// <summary>The parser is plain Python, so that of a release in a chroot also runs outside it.</summary>
    internal static string RequireLibrary(CephRelease release)
    {
        Require();
        var library = CephInstallation.Of(release).Root + Library;
        Assert.SkipUnless(File.Exists(library), $"needs {library}; run .ci/install ceph{(int)release}");
        return library;
    }

    internal static async Task<JsonObject> BindAsync(
        JsonObject descriptions, IEnumerable<string[]> lines, string library = Library, [CallerFilePath] string here = "")
    {
        var cases = new JsonArray([.. lines.Select(static words => new JsonArray([.. words.Select(static word => (JsonNode)word)]))]);
        var start = new ProcessStartInfo(Python)
        {
            ArgumentList = { "-B", Path.Combine(Path.GetDirectoryName(here)!, "official_binding.py") },
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(8));
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(limit.Token);
            var errors = process.StandardError.ReadToEndAsync(limit.Token);
            var question = new JsonObject { ["library"] = library, ["descriptions"] = descriptions, ["cases"] = cases };
            await process.StandardInput.WriteAsync(question.ToJsonString().AsMemory(), limit.Token);
            process.StandardInput.Close();
            var reply = await output;
            Assert.True(reply.Length > 0, await errors);
            return JsonNode.Parse(reply)!.AsObject();
        }
        finally
        {
            process.Kill();
        }
    }
}
