using MgrPlatform.Manager.Daemons;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Tests.Daemons;

/// <summary>What all OSDs send alike when they connect is stored once, and never in the message's memory.</summary>
public sealed class SharedDeclarationTests
{
    private const int Counters = 200;

    private readonly DaemonStateIndex _index = new(new ServiceRegistry());

    [Fact]
    public void Equal_options_are_shared_and_different_ones_are_kept()
    {
        Open(0);
        Open(1);

        var (first, second) = (_index.ConfigOf(Key(0))!.Values, _index.ConfigOf(Key(1))!.Values);
        Assert.Same(first["mon_host"], second["mon_host"]);
        Assert.Equal(("/osd/0", "/osd/1"), (first["osd_data"][2], second["osd_data"][2]));
        Assert.Same(_index.DefaultsOf(Key(0)), _index.DefaultsOf(Key(1)));
        Assert.Equal("1", _index.DefaultsOf(Key(0))["osd_max_backfills"]);
    }

    [Fact]
    public void Equal_counter_declarations_are_decoded_once()
    {
        Declare(0, "osd.a");
        Declare(1, "osd.a");

        Assert.InRange(Declare(2, "osd.a"), 0, 16 * Counters);

        Declare(3, "osd.b");
        Assert.Contains("osd.a7", _index.Find(Key(2))!.Counters.Keys);
        Assert.Contains("osd.b7", _index.Find(Key(3))!.Counters.Keys);
    }

    private static DaemonKey Key(int osd) => new("osd", $"{osd}");

    /// <summary>Returns the bytes that decoding and handling allocate. Overwrites the message afterwards, as its reuse would.</summary>
    private static long Receive<T>(T message, Func<T, ReportOutcome> handle)
        where T : Message
    {
        var front = MessageCodec.EncodeFront(message);
        var before = Allocations.OfThisThread();
        var outcome = handle((T)MessageCodec.Decode(message.Kind.Type, message.Kind.Version, message.Kind.OldestReader, front));
        var allocated = Allocations.OfThisThread() - before;
        Assert.True(outcome.IsAccepted);
        Array.Clear(front);
        return allocated;
    }

    private DaemonSession Open(int osd)
    {
        var session = Reports.Osd(osd);
        var options = new Dictionary<string, OrderedDictionary<int, string>>
        {
            ["mon_host"] = new() { [2] = "mon-a" },
            ["osd_data"] = new() { [2] = $"/osd/{osd}" },
        };
        var open = Reports.Open($"{osd}") with
        {
            Config = new DaemonConfig(options, new Dictionary<string, string>()),
            ConfigDefaults = new Dictionary<string, string> { ["osd_max_backfills"] = "1" },
        };
        Receive(open, received => _index.Open(session, received, now: 0));
        return session;
    }

    private long Declare(int osd, string prefix)
    {
        var session = Open(osd);
        var types = Enumerable.Range(0, Counters).Select(i => Reports.Type($"{prefix}{i}")).ToArray();
        return Receive(Reports.Report($"{osd}", types, types, new ulong[Counters]), received => _index.Report(session, received, now: 1));
    }
}
