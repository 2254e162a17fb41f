using System.Diagnostics;
using MgrPlatform.Conformance.Tests.Replay;

namespace MgrPlatform.Conformance.Tests;

/// <summary>The SDKs and the bundled plugins have tests in their own languages; here they are part of CI.</summary>
[Trait("tier", "slow")]
public sealed class OwnTests
{
    public static TheoryData<string, string> Folders
    {
        get
        {
            var folders = new TheoryData<string, string>();
            foreach (var top in (string[])["plugin-sdk", "plugins"])
            {
                foreach (var folder in Directory.EnumerateDirectories(
                    Path.Combine(Repository.Root, top), "test*", SearchOption.AllDirectories))
                {
                    if (Path.GetRelativePath(Repository.Root, folder).Split('/').Any(static part => part is "node_modules" or ".sdk"))
                    {
                        continue;
                    }

                    if (Files(folder, "test_*.py").Length > 0)
                    {
                        folders.Add("python", Path.GetRelativePath(Repository.Root, folder));
                    }

                    if (Files(folder, "*.test.*js").Length + Files(folder, "*.test.ts").Length > 0)
                    {
                        folders.Add("javascript", Path.GetRelativePath(Repository.Root, folder));
                    }
                }
            }

            return folders;
        }
    }

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task The_tests_of_the_folder_pass(string language, string folder)
    {
        var interpreter = SdkUnderTest.Of(language).RequireInterpreter();
        var whole = Path.Combine(Repository.Root, folder);
        string[] arguments = language == "python"
            ? ["-m", "unittest", "discover", "-s", whole]
            : NodeArguments(whole);
        var start = new ProcessStartInfo(interpreter, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = whole
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(LimitOf(folder));
        using var tests = Process.Start(start) ?? throw new InvalidOperationException($"{interpreter} did not start");
        try
        {
            var output = tests.StandardOutput.ReadToEndAsync(limit.Token);
            var errors = tests.StandardError.ReadToEndAsync(limit.Token);
            await tests.WaitForExitAsync(limit.Token);

            Assert.True(tests.ExitCode == 0, $"{await output}\n{await errors}");
        }
        finally
        {
            if (!tests.HasExited)
            {
                tests.Kill(entireProcessTree: true);
            }
        }
    }

    /// <summary>In the full tier, <c>diagnose</c> stages about a hundred incidents on real clusters.</summary>
    private static TimeSpan LimitOf(string folder) =>
        TimeSpan.FromMinutes(folder == "plugins/diagnose/tests" && Environment.GetEnvironmentVariable("MGRP_TESTS") == "full" ? 120 : 10);

    private static string[] NodeArguments(string folder)
    {
        var typeScript = Files(folder, "*.test.ts");
        string[] loader = typeScript.Length > 0 ? ["--import", Path.Combine(Repository.Root, "plugin-sdk/javascript/register.mjs")] : [];
        return [.. loader, "--test", .. Files(folder, "*.test.*js"), .. typeScript];
    }

    private static string[] Files(string folder, string pattern) =>
        [.. Directory.EnumerateFiles(folder, pattern).Order(StringComparer.Ordinal)];
}
