using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Sdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class LogBatchTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Logging_continues_after_a_thread_stalls_for_longer_than_the_batch_delay()
    {
        var host = new Host();
        await using var log = new LogBatch(host, new OverdueTime());

        foreach (var message in (string[])["first", "second"])
        {
            log.Add(LogLevel.Information, "hello", message);

            Assert.Equal(message, await host.NextLineAsync());
        }
    }

    [Fact]
    public async Task No_batch_starts_while_the_previous_one_is_being_sent()
    {
        var (host, time) = (new Host(), new OverdueTime());
        await using var log = new LogBatch(host, time);
        var begun = 0;
        host.Sending = _ =>
        {
            host.Sending = null;
            log.Add(LogLevel.Information, "hello", "second");
            begun = time.Delays;
        };

        log.Add(LogLevel.Information, "hello", "first");

        Assert.Equal("first", await host.NextLineAsync());
        Assert.Equal("second", await host.NextLineAsync());
        Assert.Equal(1, begun);
    }

    [Fact]
    public async Task A_flush_sends_every_line_that_was_logged_before_it()
    {
        await using var host = await FakeModuleHost.StartAsync<Talkative>();

        for (var count = 1; count <= 100; count++)
        {
            host.Module.Say();

            Assert.Equal(count, host.Log.Count);
        }
    }

    [Fact]
    public async Task A_burst_of_long_lines_is_sent_in_messages_that_the_host_reads()
    {
        const int MaxMessageSize = 16 * 1024 * 1024;
        List<JsonObject> sent = [];
        var host = new Host { Sending = sent.Add };
        var line = new string('x', 32 * 1024);

        await using (var log = new LogBatch(host, new ManualTimeProvider()))
        {
            for (var i = 0; i < 1003; i++)
            {
                log.Add(LogLevel.Information, "hello", line);
            }
        }

        Assert.All(sent, static batch => Assert.InRange(batch.ToJsonString().Length, 0, MaxMessageSize));
        Assert.Equal(1000, sent.Sum(static batch => batch["lines"]!.AsArray().Count));
        Assert.Equal(3, sent.Sum(static batch => (long)batch["dropped"]!));
    }

    private sealed class Talkative : MgrModule
    {
        public void Say() => Log.LogInformation("hello");
    }

    /// <summary>Every delay is over before it can be awaited.</summary>
    private sealed class OverdueTime : TimeProvider
    {
        public int Delays { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Delays++;
            callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private sealed class Host : IHostChannel
    {
        private readonly Channel<JsonObject> _batches = Channel.CreateBounded<JsonObject>(2);

        public Action<JsonObject>? Sending { get; set; }

        /// <summary>The only line of the next batch.</summary>
        public async Task<string?> NextLineAsync()
        {
            var token = TestContext.Current.CancellationToken;
            var batch = await _batches.Reader.ReadAsync(token).AsTask().WaitAsync(Limit, token);
            return (string?)Assert.Single(batch["lines"]!.AsArray())!["message"];
        }

        public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public void Notify(string method, JsonObject parameters)
        {
            Sending?.Invoke(parameters);
            _batches.Writer.TryWrite(parameters);
        }
    }
}
