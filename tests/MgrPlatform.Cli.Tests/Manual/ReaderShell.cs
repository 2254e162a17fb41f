using System.Diagnostics;
using MgrPlatform.TestKit;
using ShellRun = MgrPlatform.TestKit.Processes.ToolRun;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Follows the steps of a page with bash, in a temporary directory that takes the place of a built checkout.</summary>
internal sealed class ReaderShell : IAsyncDisposable
{
    // The one command that is not run as shown, because its build would overwrite files that other tests are using.
    private const string DotnetRun = "dotnet run --project src/MgrPlatform.Cli -- ";

    // The manager refuses a plugin that the group can write to, which the umask may allow.
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _root = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly string _page;
    private readonly string _mgrp;
    private readonly Stack<RunningCommand> _running = new();

    /// <param name="isInstalled">Whether <c>mgrp</c> is in the PATH from the start.</param>
    public ReaderShell(string page, bool isInstalled)
    {
        _page = page;
        var buildOutput = Path.Combine(AppContext.BaseDirectory, "..", "..", "MgrPlatform.Cli", "debug");
        var programFolder = Path.Combine(Checkout, Path.GetRelativePath(RepositoryFolder.File(""), buildOutput));
        _mgrp = Path.Combine(programFolder, "mgrp");
        var command = string.Join(' ', TestedMgrp.ArgumentList.Prepend(TestedMgrp.FileName).Select(Quote));
        Write(_mgrp, $"#!/bin/sh\nexec {command} \"$@\"\n");
        Write(Variables, isInstalled ? $"export PATH={Quote(programFolder)}:$PATH\n" : "");
    }

    private static ProcessStartInfo TestedMgrp => MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"));

    private string Checkout => Path.Combine(_root, "checkout");

    /// <summary>A script that restores the variables that earlier commands have exported.</summary>
    private string Variables => Path.Combine(_root, "variables");

    private RunningCommand Running =>
        _running.TryPeek(out var newest) ? newest : throw new InvalidOperationException($"{_page} has not started a command");

    public async Task FollowAsync(IEnumerable<PageStep> steps, CancellationToken cancellationToken)
    {
        foreach (var step in steps)
        {
            await FollowAsync(step, cancellationToken);
        }

        await StopRunningAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var command in _running)
        {
            await command.DisposeAsync();
        }

        Directory.Delete(_root, recursive: true);
    }

    private static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static void Write(string path, string content)
    {
        CreateFolder(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        File.SetUnixFileMode(path, OwnerOnly);
    }

    private static void AddToClass(string path, string member, string? property)
    {
        var code = File.ReadAllText(path);
        var end = Path.GetExtension(path) == ".py" ? code.Length : code.LastIndexOf('}');
        if (property is not null)
        {
            var opening = $"{property}: {{";
            Assert.Contains(opening, code, StringComparison.Ordinal);
            end = code.IndexOf(opening, StringComparison.Ordinal) + opening.Length;
        }

        Write(path, code.Insert(end, $"\n{member}".Replace("\n", "\n    ", StringComparison.Ordinal).TrimEnd(' ')));
    }

    private static void CreateFolder(string path)
    {
        if (!Directory.Exists(path))
        {
            CreateFolder(Path.GetDirectoryName(path)!);
            Directory.CreateDirectory(path, OwnerOnly);
        }
    }

    private async Task FollowAsync(PageStep step, CancellationToken cancellationToken)
    {
        var where = $"{_page}:{step.Line}";
        switch (step)
        {
            case PageStep.SaveFile file:
                Write(Path.Combine(Checkout, file.Path), file.Content);
                break;
            case PageStep.AddToClass member:
                AddToClass(Path.Combine(Checkout, member.Path), member.Content, member.Property);
                break;
            case PageStep.Run run:
                await RunAsync(run, where, cancellationToken);
                break;
            case PageStep.Start start:
                await StopRunningAsync(cancellationToken);
                var command = start.Command.Replace(DotnetRun, $"{Quote(_mgrp)} ", StringComparison.Ordinal);
                _running.Push(new RunningCommand(Bash($"exec {command}")));
                await Running.ExpectAsync(start.Output, where, cancellationToken);
                break;
            case PageStep.StartAlongside start:
                _running.Push(new RunningCommand(Bash($"exec {start.Command}")));
                await Running.ExpectAsync(start.Output, where, cancellationToken);
                break;
            case PageStep.Type typed:
                await Running.TypeAsync(typed.Text, cancellationToken);
                await Running.ExpectAsync(typed.Output, where, cancellationToken);
                break;
            case PageStep.Expect expected:
                await Running.ExpectAsync(expected.Output, where, cancellationToken);
                break;
            default:
                throw new ArgumentException($"unknown step {step}", nameof(step));
        }
    }

    private async Task RunAsync(PageStep.Run step, string where, CancellationToken cancellationToken)
    {
        var script = $"exec 2>&1\n{step.Command}\nstatus=$?\nexport -p > {Quote(Variables)}\nexit $status";
        Task<ShellRun> RunOnceAsync() => ShellRun.RunAsync(Bash(script), cancellationToken);
        bool IsAsShown(ShellRun run) => run.ExitCode == 0 && step.Output.Matches(run.Output);

        var shown = $"{where} shows\n$ {step.Command}\n{step.Output}\n";
        var result = step.Repeats ? await Eventually.SeeAsync(RunOnceAsync, IsAsShown, shown, cancellationToken) : await RunOnceAsync();
        Assert.True(IsAsShown(result), $"{shown}\nbut the result is {result.Everything}");
    }

    private async Task StopRunningAsync(CancellationToken cancellationToken)
    {
        while (_running.Count > 0)
        {
            await Running.StopAsync(cancellationToken);
            await _running.Pop().DisposeAsync();
        }
    }

    private ProcessStartInfo Bash(string script)
    {
        var info = TestedMgrp; // For its environment.
        info.FileName = "bash";
        info.ArgumentList.Clear();
        info.ArgumentList.Add("-c");
        info.ArgumentList.Add($"umask 022\n. {Quote(Variables)}\n{script}");
        info.WorkingDirectory = Checkout;
        info.Environment["TMPDIR"] = _root; // A killed command cannot remove its cluster.
        info.Environment["NO_COLOR"] = "1";
        info.Environment.Remove("CEPH_CONF"); // Never use a real cluster of the person who runs the tests.
        info.Environment.Remove("CEPH_ARGS");
        return info;
    }
}
