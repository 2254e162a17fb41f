using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using MgrPlatform.Benchmarks.Groups;
using MgrPlatform.Benchmarks.Maps;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Maps.Osd;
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

    public const int CountersPerOsd = 129;

    private const int AsksPerSecond = 20;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(0.2); // Ceph's ms_initial_backoff.
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(10);

    private readonly CrowdKeys _keys = new();
    private readonly SocketTransport _transport = new();
    private readonly EntityAddressVector _address;
    private readonly SimulatedOsd[] _daemons;
    private readonly OsdReports _reports;
    private MMgrReport _counters = new();
    private uint _threshold;
    private int _refused;
    private long _sent;

    private Crowd(int port, uint nonce, int count)
    {
        var manager = new IPEndPoint(IPAddress.Loopback, port);
        _address = new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, nonce, manager)]);
        var unbound = new IPEndPoint(IPAddress.Loopback, 0);
        _daemons = [.. Enumerable.Range(0, count).Select(id => new SimulatedOsd(id, Guid.Empty, _keys.EntityKey, unbound, _transport))];
        _reports = new OsdReports(MapOf(count));
    }

    /// <summary>The OSD map of both processes: three pools with 10,041 PGs together.</summary>
    public static OsdMap MapOf(int osds)
    {
        var map = RackedOsdMap.Create(osds, PgScene.PgsPerPool, PoolType.Replicated);
        var names = Enumerable.Range(1, PgScene.Pools).ToDictionary(static id => (long)id, static id => $"pool{id}");
        var pools = names.Keys.ToDictionary(static id => id, _ => map.Client.Pools[RackedOsdMap.PoolId]);
        return map with { Client = map.Client with { Pools = pools, PoolNames = names } };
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

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_daemons.Select(static osd => osd.DisposeAsync().AsTask()));
        _transport.Dispose();
    }

    private static void Print(CrowdReply reply) => Console.WriteLine(JsonSerializer.Serialize(reply));

    /// <summary>Connects all OSDs at once. The time ends when the manager has configured each of them.</summary>
    private async Task<CrowdReply> OpenAsync()
    {
        var start = Stopwatch.GetTimestamp();
        var sessions = Array.ConvertAll(_daemons, ConnectAsync);
        try
        {
            await Task.WhenAll(sessions).WaitAsync(WaitTimeout);
        }
        catch (TimeoutException)
        {
            var connected = sessions.Count(static session => session.IsCompletedSuccessfully);
            throw new TimeoutException($"{connected} of {sessions.Length} OSDs connected in time; {_refused} attempts were refused");
        }

        var took = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        while (_sent < _daemons.Length)
        {
            SendNextReport();
        }

        return new CrowdReply(_sent, took, 0, 0, _refused);
    }

    private async Task ConnectAsync(SimulatedOsd osd)
    {
        var (id, ticket) = _keys.Ticket(new EntityName(EntityType.Osd, $"{osd.Id}"));
        while (true)
        {
            try
            {
                _threshold = (await osd.ConnectToManagerAsync(_address, id, ticket)).StatsThreshold;
                return;
            }
            catch (IOException)
            {
                Interlocked.Increment(ref _refused);
                await Task.Delay(RetryDelay);
            }
        }
    }

    private async Task<CrowdReply> ReportAsync(int rate, TimeSpan duration)
    {
        var asking = AskAsync(duration);
        using var timer = new PeriodicTimer(Beat);
        var start = Stopwatch.GetTimestamp();
        var due = 0L;
        while (await timer.WaitForNextTickAsync())
        {
            var elapsed = Stopwatch.GetElapsedTime(start);
            var wanted = (long)(Math.Min(elapsed.TotalSeconds, duration.TotalSeconds) * rate);
            for (; due < wanted; due++)
            {
                SendNextReport();
            }

            if (elapsed >= duration)
            {
                break;
            }
        }

        var samples = await asking;
        return new CrowdReply(_sent, Stopwatch.GetElapsedTime(start).TotalMilliseconds, samples.P50, samples.P99);
    }

    private void SendNextReport()
    {
        var (round, osd) = Math.DivRem((int)_sent++, _daemons.Length);
        if (osd == 0)
        {
            _counters = OsdReports.Counters(_threshold, round, CountersPerOsd);
        }

        _daemons[osd].SendToManager(_counters with { DaemonName = $"{osd}" });
        _daemons[osd].SendToManager(_reports.Statistics(osd, round));
    }

    private async Task<Samples> AskAsync(TimeSpan duration)
    {
        using var replied = new SemaphoreSlim(0);
        var entity = new LocalEntity(EntityType.Client, EntityAddressVector.Empty, MessengerEndpoint.NewNonce());
        await using var endpoint = new MessengerEndpoint(
            entity, MessengerOptions.Default, _transport, TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);
        var (id, ticket) = _keys.Ticket(new EntityName(EntityType.Client, "admin"));
        var login = new CephxServiceAuthenticator(id, ticket, RandomNumberGenerator.Fill);
        var events = new OsdConnection(_ => replied.Release());
        var admin = endpoint.Connect(_address, new ConnectOptions(EntityType.Manager, PeerPolicy.Lossy, () => login, events));
        var samples = new Samples();
        var command = new MMgrCommand(Guid.Empty, ["{\"prefix\":\"osd perf\",\"format\":\"json\"}"]);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / AsksPerSecond));
        var start = Stopwatch.GetTimestamp();
        var isFirst = true; // Connects, and compiles what nobody has asked yet.
        while (Stopwatch.GetElapsedTime(start) < duration && await timer.WaitForNextTickAsync())
        {
            var asked = Stopwatch.GetTimestamp();
            admin.Send(command, 1);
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
