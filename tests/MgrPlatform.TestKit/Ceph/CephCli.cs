using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>
/// The <c>ceph</c> CLI of an installation. Started alone, it takes 0.3 s of CPU time, most of it for its imports, and the tests call it
/// thousands of times: so each call is forked from a process that has them loaded, one for each installation.
/// </summary>
public sealed class CephCli
{
    private const int TimedOut = 124;
    private const int Crashed = 139; // SIGSEGV
    private const int PingAttempts = 4;
    private static readonly TimeSpan PingLimit = TimeSpan.FromSeconds(15);
    private static readonly ConcurrentDictionary<string, Lazy<CephCli>> Tools = new(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<int, TaskCompletionSource<CephRun>> _calls = new();
    private readonly Process _server;
    private readonly Task _reading;
    private int _last;

    private CephCli(CephInstallation installation)
    {
        var program = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "ceph", "tool-server.py"));
        string[] words = ["/usr/bin/python3", "-c", program];
        var info = installation.IsChroot
            ? new ProcessStartInfo("chroot", [installation.Root, .. words])
            : new ProcessStartInfo(words[0], words[1..]);
        info.RedirectStandardInput = info.RedirectStandardOutput = true;
        info.Environment.Remove("CEPH_ARGS");
        _server = Process.Start(info)!;
        _reading = ReadAsync();
    }

    /// <summary>Runs it to its end, within <see cref="CephRun.Limit"/>.</summary>
    /// <param name="conf">The configuration's path as the installation sees it; the tool finds it in <c>CEPH_CONF</c>.</param>
    /// <param name="input">What it finds on stdin; nothing but the end of it by default.</param>
    /// <exception cref="TimeoutException">It did not end; it has been killed.</exception>
    public static async Task<CephRun> RunAsync(
        CephInstallation installation,
        string conf,
        IEnumerable<string> words,
        ReadOnlyMemory<byte> input,
        CancellationToken cancellationToken)
    {
        string[] all = [.. words];
        var tool = Tools.GetOrAdd(installation.Root, _ => new Lazy<CephCli>(() => new CephCli(installation))).Value;
        var isPing = all.Contains("ping");
        var limit = isPing ? PingLimit : CephRun.Limit;
        var run = await tool.CallAsync(conf, all, input, limit, cancellationToken);

        // On a busy machine, the `ping` of librados 16.2.15 can crash or hang. It does so with ceph-mon too.
        for (var attempt = 1; isPing && run.ExitCode is Crashed or TimedOut && attempt < PingAttempts; attempt++)
        {
            run = await tool.CallAsync(conf, all, input, limit, cancellationToken);
        }

        return run.ExitCode != TimedOut ? run
            : throw new TimeoutException($"ceph {string.Join(' ', all)} did not end within {limit.TotalSeconds:0} s");
    }

    private async Task<CephRun> CallAsync(
        string conf, string[] words, ReadOnlyMemory<byte> input, TimeSpan limit, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _last);
        var call = _calls[id] = new TaskCompletionSource<CephRun>(TaskCreationOptions.RunContinuationsAsynchronously);
        var line = JsonSerializer.Serialize(new
        {
            id, conf, words, input = Convert.ToBase64String(input.Span), account = ProcessorAccount.FindFolder(),
            limit = (int)limit.TotalSeconds,
        });
        lock (_calls)
        {
            _server.StandardInput.WriteLine(line);
            _server.StandardInput.Flush();
        }

        // The server keeps the limit of a call; this one is for a server that hangs.
        var first = await Task.WhenAny(call.Task, _reading).WaitAsync(2 * CephRun.Limit, cancellationToken);
        await first;
        return await call.Task;
    }

    private async Task ReadAsync()
    {
        while (await _server.StandardOutput.ReadLineAsync() is { } line)
        {
            var reply = JsonElement.Parse(line);
            if (_calls.TryRemove(reply.GetProperty("id").GetInt32(), out var call))
            {
                call.SetResult(new CephRun(
                    reply.GetProperty("code").GetInt32(),
                    reply.GetProperty("out").GetBytesFromBase64(),
                    Encoding.UTF8.GetString(reply.GetProperty("err").GetBytesFromBase64())));
            }
        }

        throw new InvalidOperationException("the process that calls the official tool has ended");
    }
}
