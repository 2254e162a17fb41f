using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Runs Ceph's programs, which have the right version of RocksDB for its stores.</summary>
/// <param name="directory">The directory of the programs; null to search PATH.</param>
public sealed partial class CephPrograms(string? directory)
{
    private const int ErrorLinesKept = 5;

    // Daemons' tickets expire after an hour without monitors, so a longer conversion is of no use.
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1);

    internal Version FindMonitorVersion()
    {
        var match = VersionPattern().Match(Run("ceph-mon", ["--version"], static output => output.ReadToEnd()));
        return match.Success
            ? Version.Parse(match.Groups[1].Value)
            : throw new MonitorStoreException("'ceph-mon --version' printed no version");
    }

    internal void Run(string program, IEnumerable<string> arguments) => Run(program, arguments, static _ => true);

    /// <exception cref="MonitorStoreException">The program is missing or failed.</exception>
    internal T Run<T>(string program, IEnumerable<string> arguments, Func<TextReader, T> read)
    {
        using var process = Start(program, arguments);
        var errors = Task.Run(() => ReadFirstLines(process.StandardError));
        using var deadline = new CancellationTokenSource(Timeout);
        using var killing = deadline.Token.Register(process.Kill);
        try
        {
            var result = read(process.StandardOutput);
            process.StandardOutput.BaseStream.CopyTo(Stream.Null);
            process.WaitForExit();
            return process.ExitCode == 0
                ? result
                : throw new MonitorStoreException($"{program} failed with exit code {process.ExitCode}: {errors.GetAwaiter().GetResult()}");
        }
        finally
        {
            process.Kill();
            process.WaitForExit();
        }
    }

    // A crash prints a stack trace after the reason, so the first lines are the useful ones.
    private static string ReadFirstLines(StreamReader errors)
    {
        List<string> lines = [];
        while (errors.ReadLine() is { } line)
        {
            if (lines.Count < ErrorLinesKept && line.Length > 0)
            {
                lines.Add(line.Trim());
            }
        }

        return string.Join("; ", lines);
    }

    [GeneratedRegex(@"ceph version (\d{1,4}\.\d{1,4}\.\d{1,4})")]
    private static partial Regex VersionPattern();

    private Process Start(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(directory is null ? program : Path.Combine(Path.GetFullPath(directory), program), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // With the cluster's configuration, the programs would write to its logs and contact its monitors.
        start.Environment["CEPH_CONF"] = "/dev/null";
        start.Environment.Remove("CEPH_ARGS");
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error)
        {
            throw new MonitorStoreException(
                $"cannot run {start.FileName}; install the packages ceph-base and ceph-mon, or name their directory with --ceph-bin",
                error);
        }
    }
}
