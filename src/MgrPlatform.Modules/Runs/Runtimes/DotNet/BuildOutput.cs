using System.Diagnostics;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Runs the programs of one build, and collects their errors and warnings.</summary>
internal sealed partial class BuildOutput
{
    public const string LogSource = "build";

    private const int MaxErrors = 100;
    private const int MaxWarnings = 20;
    private const int MaxOtherLines = 20;
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly List<string> _errors = [];
    private readonly List<string> _warnings = [];

    /// <summary>The last lines before the first error. A tool that fails prints its reason there, in a format of its own.</summary>
    private readonly List<string> _otherLines = [];

    private int _exitCode;

    public bool HasFailed => _exitCode != 0;

    /// <summary>The code may be right: the compiler has crashed, or has missed a file, as after <c>dotnet clean</c>.</summary>
    public bool IsInconclusive =>
        HasFailed && (_errors.Count == 0 || _errors.Exists(static error => error.StartsWith("error ", StringComparison.Ordinal)));

    /// <summary>A project that cannot be evaluated records no inputs, so only its errors show which file will be fixed.</summary>
    public IEnumerable<string> FilesWithErrors => _errors.Select(static error => FileOfError().Match(error).Value).Where(File.Exists);

    public async Task RunAsync(ProcessStartInfo info, CancellationToken cancellationToken)
    {
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        using var process = Process.Start(info) ?? throw new RunnerStartException($"{info.FileName} was not started");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Timeout);
        try
        {
            process.StandardInput.Close();
            await Task.WhenAll(ReadAsync(process.StandardOutput, deadline.Token), ReadAsync(process.StandardError, deadline.Token));
            await process.WaitForExitAsync(deadline.Token);
            _exitCode = process.ExitCode;
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancellationToken.ThrowIfCancellationRequested();
            throw new RunnerStartException($"its build took longer than {Timeout.TotalMinutes:0} minutes");
        }
    }

    /// <summary>Writes the messages to the module's log.</summary>
    /// <exception cref="RunnerStartException">The build has failed.</exception>
    public void Report(RunnerStart start)
    {
        _warnings.ForEach(warning => start.Log.Write(LogLevel.Warning, LogSource, warning));
        start.CompilerWarnings.AddRange(_warnings);
        _errors.ForEach(error => start.Log.Write(LogLevel.Error, LogSource, error));
        if (HasFailed)
        {
            var reason = _errors switch
            {
                [] => $"{Logged($"dotnet exited with {_exitCode}")}: {ReportOtherLines(start)}",
                [var first, ..] when FailedTool().IsMatch(first) => $"{first} {ReportOtherLines(start)}",
                [var first, ..] when first.Contains("error CS5001", StringComparison.Ordinal) =>
                    $"{first}. {Logged("A module is a library: use Sdk=\"Microsoft.NET.Sdk\", and set no OutputType")}",
                _ => string.Join(" | ", _errors.Take(3)),
            };
            throw new RunnerStartException($"{ModuleLog.BuildFailed}: {reason}", isPermanent: true);
        }

        string Logged(string text)
        {
            start.Log.Write(LogLevel.Error, LogSource, text);
            return text;
        }
    }

    private static void Collect(List<string> messages, int limit, string category, string line)
    {
        // MSBuild repeats each message in its summary.
        if ($": {line}".Contains($": {category} ", StringComparison.Ordinal) && messages.Count < limit && !messages.Contains(line))
        {
            messages.Add(line);
        }
    }

    [GeneratedRegex(@"^/.+?(?=(\([0-9,]+\)| ): error )")]
    private static partial Regex FileOfError();

    [GeneratedRegex("error MSB(3073|6006)")]
    private static partial Regex FailedTool();

    /// <summary>MSBuild's progress, and the guess of the dotnet command that "build" may be a mistyped application.</summary>
    [GeneratedRegex(@"^(Restored /|All projects are up-to-date|\S+ -> /|\* You intended to)")]
    private static partial Regex Preamble();

    private string ReportOtherLines(RunnerStart start)
    {
        _otherLines.ForEach(line => start.Log.Write(LogLevel.Error, LogSource, line));
        return string.Join(" | ", _otherLines.Skip(_otherLines.FindLastIndex(Preamble().IsMatch) + 1));
    }

    private async Task ReadAsync(StreamReader output, CancellationToken cancellationToken)
    {
        while (await output.ReadLineAsync(cancellationToken) is { } line)
        {
            // MSBuild appends the project's path.
            var end = line.EndsWith(']') ? line.LastIndexOf(" [/", StringComparison.Ordinal) : -1;
            var message = (end < 0 ? line : line[..end]).Trim();
            lock (_errors)
            {
                Collect(_errors, MaxErrors, "error", message);
                Collect(_warnings, MaxWarnings, "warning", message);
                if (message.Length > 0 && _errors.Count == 0)
                {
                    _otherLines.Add(message);
                    _otherLines.RemoveRange(0, Math.Max(0, _otherLines.Count - MaxOtherLines));
                }
            }
        }
    }
}
