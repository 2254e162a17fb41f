using System.Diagnostics;
using System.Text.RegularExpressions;

namespace MgrPlatform.Cli.Guard;

/// <summary>The shell command of <c>--boot-id-command</c>. Only the UUIDs in its output count, so a login banner does no harm.</summary>
internal sealed partial class BootIdCommand(string script)
{
    private const int MaxOutputChars = 64 << 10;

    // A connection to a host that is shutting down can hang for hours.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(30);

    private HashSet<Guid>? _before;

    /// <summary>Reads the IDs before the reboot. A second call detects a command whose output changes without a reboot.</summary>
    /// <exception cref="CommandLineException">The command cannot prove a reboot.</exception>
    public async Task RecordAsync(CancellationToken cancellationToken)
    {
        var (ids, problem) = await RunAsync(cancellationToken);
        _before ??= ids;
        problem ??= _before.SetEquals(ids) ? null : "printed another ID before the reboot was requested";
        if (problem is not null)
        {
            var message = $"--boot-id-command {problem}; it must print the host's /proc/sys/kernel/random/boot_id";
            throw new CommandLineException(message, ExitCode.Failure);
        }
    }

    /// <returns>What to wait for; null if every host has a new ID.</returns>
    public async Task<string?> FindMissingAsync(CancellationToken cancellationToken)
    {
        var before = _before ?? throw new InvalidOperationException("no boot ID has been recorded");
        var (ids, problem) = await RunAsync(cancellationToken);
        if (problem is not null)
        {
            return $"a new boot ID (--boot-id-command {problem})";
        }

        return ids.Count < before.Count || ids.Overlaps(before) ? "a new boot ID" : null;
    }

    // systemd's tools print the ID without hyphens.
    [GeneratedRegex(@"\b([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32})\b", RegexOptions.IgnoreCase)]
    private static partial Regex Uuid();

    private static async Task<string> ReadAsync(StreamReader stream, CancellationToken cancellationToken)
    {
        var buffer = new char[MaxOutputChars];
        return new string(buffer, 0, await stream.ReadBlockAsync(buffer, cancellationToken));
    }

    private async Task<(HashSet<Guid> Ids, string? Problem)> RunAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AttemptTimeout);

        // Only the first attempt shows its errors, because the later ones are expected to fail while the host is down.
        var prefix = _before is null ? "" : "exec 2>/dev/null\n";
        var start = new ProcessStartInfo("/bin/sh", ["-c", prefix + script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        try
        {
            // Otherwise ssh would consume the input that is meant for the guarded command.
            process.StandardInput.Close();
            using var reader = process.StandardOutput;
            var output = await ReadAsync(reader, limit.Token);
            if (output.Length == MaxOutputChars)
            {
                return ([], "printed 64 KiB or more");
            }

            await process.WaitForExitAsync(limit.Token);
            if (process.ExitCode != 0)
            {
                return ([], $"exited with {process.ExitCode}");
            }

            var ids = Uuid().Matches(output).Select(static match => Guid.Parse(match.Value)).ToHashSet();
            return (ids, ids.Count == 0 ? "printed no UUID" : null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ([], $"did not exit within {AttemptTimeout.TotalSeconds} s");
        }
        finally
        {
            Kill(process);
        }
    }

    private static void Kill(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (AggregateException)
        {
            // A child that runs under sudo cannot be killed. The next attempt does not depend on it.
        }
    }
}
