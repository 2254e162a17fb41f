using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>The result of running an interpreter once to get its path, version and files.</summary>
/// <param name="Problem">Why <paramref name="Found"/> is null.</param>
/// <param name="IsTransient">The cause is the state of the host and not the program.</param>
internal sealed record InterpreterProbe(Interpreter? Found, string Problem = "", bool IsTransient = false)
{
    private const int MaxOutputLength = 8192;
    private const int MaxQuotedLength = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    // EIO, EAGAIN, ENOMEM, ENFILE, EMFILE and ETXTBSY.
    private static readonly int[] TransientErrors = [5, 11, 12, 23, 24, 26];

    public static InterpreterProbe Run(string path, ImmutableArray<string> arguments)
    {
        // The probe may outlive this process, and would then print a traceback for its closed stdout to the user's terminal.
        var start = new ProcessStartInfo(path, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.Remove("NODE_EXTRA_CA_CERTS"); // Parsing the certificates triples Node's start-up time.
        try
        {
            using var process = Process.Start(start)!;
            if (!process.TryWaitForExitStatus(Timeout, out var status))
            {
                process.Kill(entireProcessTree: true);
                return new InterpreterProbe(null, $"it did not exit within {Timeout.TotalSeconds:0} s", IsTransient: true);
            }

            return ReadResult(process, status);
        }
        catch (Win32Exception error)
        {
            var reason = new Win32Exception(error.NativeErrorCode).Message;
            return new InterpreterProbe(null, $"it cannot be started: {reason}", TransientErrors.Contains(error.NativeErrorCode));
        }
    }

    private static InterpreterProbe ReadResult(Process exited, ProcessExitStatus status)
    {
        var lines = ReadLines(exited.StandardOutput);
        if (lines.Length >= 2 && File.Exists(lines[0]) && Version.TryParse(lines[1], out var version))
        {
            return new InterpreterProbe(new Interpreter(lines[0], version, InterpreterFiles.Parse(lines.Skip(2))));
        }

        var lastError = ReadLines(exited.StandardError).LastOrDefault(static line => line.Length > 0);
        var quoted = lastError is null ? "" : $": {lastError[..Math.Min(lastError.Length, MaxQuotedLength)]}";

        // A version manager's shell script passes on the death of the interpreter as such a code.
        return new InterpreterProbe(null, IRunProcess.Describe(status) + quoted, IsTransient: status.ExitCode > 128);
    }

    /// <summary>Takes what the pipe holds without waiting for its end, because a child of a shim may keep it open.</summary>
    private static string[] ReadLines(StreamReader pipe)
    {
        using (pipe)
        {
            var buffer = new byte[MaxOutputLength];
            var reading = pipe.BaseStream.ReadAsync(buffer, 0, buffer.Length);
            var length = Task.WaitAny([reading], TimeSpan.FromSeconds(5)) == 0 ? reading.GetAwaiter().GetResult() : 0;
            return pipe.CurrentEncoding.GetString(buffer, 0, length).Split('\n', StringSplitOptions.TrimEntries);
        }
    }
}
