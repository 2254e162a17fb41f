using MgrPlatform.Client.Monitors;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class ClusterLogQueueTests
{
    private readonly ClusterLogQueue _queue = new(new EntityName(EntityType.Manager, "x"), capacity: 2000);

    [Theory]
    [InlineData("cluster", false, "the monitors were unreachable for too long")]
    [InlineData("audit", true, "they were written faster than the monitors accepted them")]
    public void A_flood_displaces_only_its_own_lines_and_the_reason_is_reported(string channel, bool hasSession, string reason)
    {
        if (hasSession)
        {
            Assert.Empty(_queue.Take(default));
        }

        Add(1500, "", "audit", "record");
        Add(10, "quiet", "cluster", "news");
        Add(5000, "noisy", channel, "noise");

        var sent = Drain();
        Assert.Equal([1500, 10, 490, 1], sent.CountBy(static line => line.Message).Select(static count => count.Value));
        Assert.Equal($"4510 log lines of mgr.x were dropped: {reason}", sent[^1].Message);
        Assert.Equal(sent.OrderBy(static line => line.Sequence), sent);
    }

    [Fact]
    public void The_queue_and_a_batch_are_limited_by_size()
    {
        Add(300, "noisy", "cluster", new string('x', 64 << 10));

        Assert.Equal((256, 16), (_queue.Count, _queue.Take(default).Count));
    }

    [Fact]
    public void A_full_batch_follows_an_acknowledgment_immediately()
    {
        Add(2000, "", "audit", "record");
        var first = _queue.Take(default);
        Assert.Empty(_queue.Take(default));

        _queue.Acknowledge(first[^1].Sequence);

        Assert.Equal(1000, _queue.Take(default).Count);
    }

    private void Add(int count, string module, string channel, string text)
    {
        for (var line = 0; line < count; line++)
        {
            _queue.Add(default, LogLevel.Information, channel, text, default, EntityAddressVector.Empty, module);
        }
    }

    private List<LogEntry> Drain()
    {
        List<LogEntry> sent = [];
        while (_queue.NextSend is { } due)
        {
            sent.AddRange(_queue.Take(new Moment(due, default)));
            _queue.Acknowledge(sent[^1].Sequence);
        }

        return sent;
    }
}
