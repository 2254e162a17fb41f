using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Tell;

/// <summary>The heartbeat times that the OSDs have reported to the active manager, for <c>dump_osd_network</c>.</summary>
internal sealed record OsdNetwork(IReadOnlyDictionary<int, OsdStat> Osds, DateTimeOffset Now)
{
    /// <summary>Lists the links whose highest average reaches the threshold, the slowest first.</summary>
    public CommandResult Reply(CommandCall call, ConfigSnapshot config)
    {
        var microseconds = call.Arguments.FindInteger("value") * 1000.0 ?? new PgHealthOptions(config).SlowPingMicroseconds;
        var threshold = Math.Clamp(microseconds, 0, uint.MaxValue);
        var links = FindLinks(config.Get(ManagerKeys.HeartbeatReportStale))
            .Where(link => link.Times.MaxAverage >= threshold)
            .OrderByDescending(static link => (link.Times.MaxAverage, link.From, link.Ping.Osd, link.IsFront));
        var staleAfter = config.Get(ManagerKeys.HeartbeatStale);
        return new CommandResult(0, call.JsonAnyway(Write), "");

        void Write(Utf8JsonWriter json)
        {
            json.WriteStartObject();
            json.WriteNumber("threshold", (long)(threshold / 1000));
            json.WriteStartArray("entries");
            foreach (var link in links)
            {
                json.WriteStartObject();
                json.WriteString("last update", link.Ping.LastUpdateText);
                json.WriteBoolean("stale", AgeOf(link.Ping) > staleAfter);
                json.WriteNumber("from osd", link.From);
                json.WriteNumber("to osd", link.Ping.Osd);
                json.WriteString("interface", link.IsFront ? "front" : "back");
                link.Times.DumpTimes(json);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }
    }

    private IEnumerable<Link> FindLinks(TimeSpan maxAge)
    {
        foreach (var (from, stat) in Osds)
        {
            foreach (var ping in stat.Pings)
            {
                if (ping.LastUpdate == 0 || AgeOf(ping) > maxAge)
                {
                    continue;
                }

                yield return new Link(from, ping, IsFront: false);
                if (ping.Front.Last > 0)
                {
                    yield return new Link(from, ping, IsFront: true);
                }
            }
        }
    }

    private TimeSpan AgeOf(OsdPing ping) => TimeSpan.FromSeconds(Now.ToUnixTimeSeconds() - ping.LastUpdate);

    private sealed record Link(int From, OsdPing Ping, bool IsFront)
    {
        public PingTimes Times => IsFront ? Ping.Front : Ping.Back;
    }
}
