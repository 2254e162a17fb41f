using System.Diagnostics;
using MgrPlatform.Conformance.Tests.Replay;

namespace MgrPlatform.Conformance.Tests;

/// <summary>Runs the Python and Node.js suites with <c>.ci/suite</c>, which in CI also fails on an undeclared skip.</summary>
[Trait("tier", "slow")]
public sealed class OwnTests
{
    /// <summary>These suites are slow, because they start clusters.</summary>
    private static readonly string[] InGate = ["plugin-sdk/examples/", "plugins/diagnose/"];

    public static TheoryData<string, string> Folders
    {
        get
        {
            var folders = new TheoryData<string, string>();
            foreach (var top in (string[])[".ci", "plugin-sdk", "plugins"])
            {
                foreach (var folder in Directory.EnumerateDirectories(
                    Path.Combine(Repository.Root, top), "test*", SearchOption.AllDirectories))
                {
                    // ConsoleTests runs those of the frontend, which each need a browser and a cluster.
                    var parts = Path.GetRelativePath(Repository.Root, folder).Split('/');
                    if (parts.Any(static part => part is "node_modules" or ".sdk" or "frontend"))
                    {
                        continue;
                    }

                    if (Files(folder, "test_*.py").Length > 0)
                    {
                        folders.Add(RowOf("python", folder));
                    }

                    if (Files(folder, "*.test.*js").Length + Files(folder, "*.test.ts").Length > 0)
                    {
                        folders.Add(RowOf("javascript", folder));
                    }
                }
            }

            return folders;
        }
    }

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task The_test_suite_of_each_SDK_or_module_folder_passes(string language, string folder)
    {
        SdkUnderTest.Of(language).RequireInterpreter();
        var interpreter = SdkUnderTest.Of("python").RequireInterpreter();
        var start = new ProcessStartInfo(interpreter, [".ci/suite", language, folder])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Repository.Root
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

    private static TheoryDataRow<string, string> RowOf(string language, string path)
    {
        var folder = Path.GetRelativePath(Repository.Root, path);
        var row = new TheoryDataRow<string, string>(language, folder);
        return InGate.Any(prefix => folder.StartsWith(prefix, StringComparison.Ordinal)) ? row.WithTrait("tier", "gate") : row;
    }

    /// <summary>The full tier stages all incidents of <c>diagnose</c>. <c>.ci/campaign</c> runs them by class instead.</summary>
    private static TimeSpan LimitOf(string folder) =>
        TimeSpan.FromMinutes(folder == "plugins/diagnose/tests" && Environment.GetEnvironmentVariable("MGRP_TESTS") == "full" ? 120 : 10);

    private static string[] Files(string folder, string pattern) =>
        [.. Directory.EnumerateFiles(folder, pattern).Order(StringComparer.Ordinal)];
}
