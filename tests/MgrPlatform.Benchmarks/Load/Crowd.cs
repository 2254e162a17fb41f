using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>
/// The other process: so many OSDs that open and report, and a client that asks <c>osd perf</c>. Obeys lines on stdin, answers each with a
/// line of JSON.
/// </summary>
internal sealed class Crowd : IAsyncDisposable
{
    /// <summary>The first word of the command line that makes a process one.</summary>
    public const string Word = "as-crowd";

    private const int AsksPerSecond = 20;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(0.2); // Ceph's ms_initial_backoff.
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(10);

    private readonly CrowdKeys _keys = new();
    private readonly MessengerEndpoint _endpoint = new(
        new LocalEntity(EntityType.Osd, EntityAddressVector.Empty, MessengerEndpoint.NewNonce()),
        MessengerOptions.Default,
        new SocketTransport(),
        TimeProvider.System,
        NullLogger<MessengerEndpoint>.Instance);

    private readonly EntityAddressVector _address;
    private readonly CrowdMember[] _daemons;
    private readonly CrowdReports _reports;
    private int _replies;
    private int _refused;
    private long _sent;

    private Crowd(int port, uint nonce, int count)
    {
        _address = new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, nonce, new IPEndPoint(IPAddress.Loopback, port))]);
        _daemons = new CrowdMember[count];
        _reports = new CrowdReports(count);
    }

    public static async Task<int> RunAsync(string[] words)
    {
        await using var crowd = new Crowd(
            int.Parse(words[1], CultureInfo.InvariantCulture),
            uint.Parse(words[2], CultureInfo.InvariantCulture),
            int.Parse(words[3], CultureInfo.InvariantCulture));
        Print(new CrowdReply(0, 0, 0, 0));
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var parts = line.Split(' ');
            Print(parts[0] == "open"
                ? await crowd.OpenAsync()
                : await crowd.ReportAsync(
                    int.Parse(parts[1], CultureInfo.InvariantCulture),
                    TimeSpan.FromSeconds(int.Parse(parts[2], CultureInfo.InvariantCulture))));
        }

        return 0;
    }

    public ValueTask DisposeAsync() => _endpoint.DisposeAsync();

    private static void Print(CrowdReply reply) => Console.WriteLine(JsonSerializer.Serialize(reply));

    private CrowdMember Connect(EntityName name, Message? first, Action onReply, Action onRefused)
    {
        var member = new CrowdMember(first, onReply, onRefused);
        var (id, ticket) = _keys.Ticket(name);
        member.Connection = _endpoint.Connect(
            _address,
            new ConnectOptions(
                EntityType.Manager,
                PeerPolicy.Lossy,
                () => new CephxServiceAuthenticator(id, ticket, RandomNumberGenerator.Fill),
                member)
            {
                Modes = [ConnectionMode.Crc],
            });
        return member;
    }

    /// <summary>All at once; over when each has been told what to report.</summary>
    private async Task<CrowdReply> OpenAsync()
    {
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var start = Stopwatch.GetTimestamp();
        for (var osd = 0; osd < _daemons.Length; osd++)
        {
            Open(osd);
        }

        try
        {
            await all.Task.WaitAsync(WaitTimeout);
        }
        catch (TimeoutException)
        {
            var reasons = _daemons.CountBy(static daemon => daemon.Closed ?? "open");
            throw new TimeoutException($"{_replies} of {_daemons.Length} were answered; they are {string.Join(", ", reasons)}");
        }

        var took = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        var refused = _refused;
        for (var osd = 0; osd < _daemons.Length; osd++)
        {
            Report(osd, round: 0, isFirst: true);
        }

        return new CrowdReply(_sent, took, 0, 0, refused);

        void Open(int osd) => _daemons[osd] = Connect(
            new EntityName(EntityType.Osd, $"{osd}"),
            new MMgrOpen($"{osd}", "", false, null, null, null, null),
            () =>
            {
                if (Interlocked.Increment(ref _replies) == _daemons.Length)
                {
                    all.TrySetResult();
                }
            },
            () =>
            {
                Interlocked.Increment(ref _refused);
                _ = RetryAsync(osd);
            });

        async Task RetryAsync(int osd)
        {
            await Task.Delay(RetryDelay); // As Ceph's daemons do: at once would keep the manager busy with refusing.
            Open(osd);
        }
    }

    private async Task<CrowdReply> ReportAsync(int rate, TimeSpan duration)
    {
        var replied = new SemaphoreSlim(0);
        var admin = Connect(new EntityName(EntityType.Client, "admin"), null, () => replied.Release(), static () => { });
        var asking = AskAsync(admin, replied, duration);
        using var timer = new PeriodicTimer(Beat);
        var start = Stopwatch.GetTimestamp();
        var due = 0L;
        while (await timer.WaitForNextTickAsync())
        {
            var elapsed = Stopwatch.GetElapsedTime(start);
            var wanted = (long)(Math.Min(elapsed.TotalSeconds, duration.TotalSeconds) * rate);
            for (; due < wanted; due++)
            {
                var osd = (int)(due % _daemons.Length);
                Report(osd, due / _daemons.Length, isFirst: false);
            }

            if (elapsed >= duration)
            {
                break;
            }
        }

        var samples = await asking;
        admin.Connection.Close("asked enough");
        return new CrowdReply(_sent, Stopwatch.GetElapsedTime(start).TotalMilliseconds, samples.P50, samples.P99);
    }

    private void Report(int osd, long round, bool isFirst)
    {
        _reports.Send(_daemons[osd], osd, round, isFirst);
        _sent++;
    }

    private static async Task<Samples> AskAsync(CrowdMember admin, SemaphoreSlim replied, TimeSpan duration)
    {
        var samples = new Samples();
        var command = new MMgrCommand(Guid.Empty, ["{\"prefix\":\"osd perf\",\"format\":\"json\"}"]);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / AsksPerSecond));
        var start = Stopwatch.GetTimestamp();
        var isFirst = true; // Connects, and compiles what nobody has asked yet.
        while (Stopwatch.GetElapsedTime(start) < duration && await timer.WaitForNextTickAsync())
        {
            var asked = Stopwatch.GetTimestamp();
            admin.Connection.Send(command, 1);
            await replied.WaitAsync(WaitTimeout);
            if (!isFirst)
            {
                samples.AddMilliseconds(asked);
            }

            isFirst = false;
        }

        return samples;
    }
}
