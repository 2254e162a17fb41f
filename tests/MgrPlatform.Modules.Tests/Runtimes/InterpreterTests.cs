using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>The interpreter is a link to sh, and the question is a script that the test changes.</summary>
public sealed class InterpreterTests : IDisposable
{
    private const string Working = "echo /bin/sh; echo 3.11.2";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    public InterpreterTests() => File.CreateSymbolicLink(Program, "/bin/sh");

    private string Program => Path.Combine(_folder, "python");

    [Fact]
    public void A_killed_probe_is_a_failed_start_and_is_repeated()
    {
        var error = Assert.Throws<RunnerStartException>(() => FindObstacle("kill -9 $$"));

        Assert.False(error.IsPermanent);
        Assert.EndsWith("did not report its version: it was killed by signal 9", error.Message, StringComparison.Ordinal);
        Assert.Null(FindObstacle(Working));
    }

    [Fact]
    public void The_error_output_of_a_failed_probe_is_quoted_and_the_probe_is_repeated()
    {
        var obstacle = FindObstacle("echo 'no such version' >&2; exit 1");

        Assert.EndsWith("(it exited with code 1: no such version); is it Python?", obstacle, StringComparison.Ordinal);
        Assert.Null(FindObstacle(Working));
    }

    [Fact]
    public void A_successful_probe_is_not_repeated()
    {
        Assert.Null(FindObstacle(Working));
        Assert.Null(FindObstacle("exit 1"));
    }

    [Fact]
    public void An_interpreter_that_is_upgraded_behind_a_shim_is_asked_again()
    {
        var real = Path.Combine(_folder, "real");
        File.WriteAllText(real, "");
        Assert.Null(FindObstacle($"echo {real}; echo 3.11.2"));

        File.WriteAllText($"{real}.new", "");
        File.Move($"{real}.new", real, overwrite: true);

        Assert.Equal(new Version(3, 13, 0), Interpreter.Find(Program, ["-c", $"echo {real}; echo 3.13.0"])?.Version);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string? FindObstacle(string script) => Interpreter.FindObstacle(Program, ["-c", script], new Version(3, 9), "Python");
}
