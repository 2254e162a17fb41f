using MgrPlatform.Monitor.Services.Log;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services;

public sealed class LogHistoryTests
{
    private const string Record = "entity='client.admin' cmd=[]: dispatch";

    private readonly LogHistory _history = new();
    private ulong _sequence;

    [Theory]
    [InlineData("cluster", LogLevel.Information, "noise")]
    [InlineData("audit", LogLevel.Information, "noisy: noise")]
    [InlineData("audit", LogLevel.Debug, Record)]
    [InlineData(null, LogLevel.Information, "each line in a new channel")]
    public void A_flood_displaces_neither_audit_records_nor_other_channels(string? channel, LogLevel level, string text)
    {
        LogEntry[] earlier = [Add("cephadm", LogLevel.Information, "deployed"), Add("audit", LogLevel.Information, Record)];

        var flood = Enumerable.Range(0, 2 * LogHistory.MaxLines).Select(line => Add(channel ?? $"c{line}", level, text)).ToList();

        var kept = _history.Last(int.MaxValue, static _ => true).ToList();
        Assert.Equal(earlier, kept.Take(2));
        Assert.InRange(kept.Count, LogHistory.MaxLines, LogHistory.MaxLines + 10);
        Assert.Equal(flood.TakeLast(3), _history.Last(3, static _ => true));
        Assert.Equal((false, true), (_history.Contains(LogLineId.Of(flood[100])), _history.Contains(LogLineId.Of(flood[^1]))));
    }

    private LogEntry Add(string channel, LogLevel level, string text)
    {
        var sender = new EntityName(EntityType.Manager, "x");
        var entry = new LogEntry(sender, default, EntityAddressVector.Empty, default, ++_sequence, level, text, channel);
        _history.Add(entry);
        return entry;
    }
}
