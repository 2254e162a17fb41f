using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using MgrPlatform.PluginSdk.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class LogBatchTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task The_log_goes_on_after_a_thread_was_held_up_for_longer_than_a_batch_waits()
    {
        var token = TestContext.Current.CancellationToken;
        var host = new Host();
        await using var log = new LogBatch(host, new OverdueTime());

        foreach (var message in (string[])["first", "second"])
        {
            log.Add(LogLevel.Information, "hello", message);

            var batch = await host.Batches.Reader.ReadAsync(token).AsTask().WaitAsync(Limit, token);
            Assert.Equal(message, (string?)Assert.Single(batch["lines"]!.AsArray())!["message"]);
        }
    }

    /// <summary>Every delay is over before it can be awaited.</summary>
    private sealed class OverdueTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private sealed class Host : IHostChannel
    {
        public Channel<JsonObject> Batches { get; } = Channel.CreateBounded<JsonObject>(2);

        public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public void Notify(string method, JsonObject parameters) => Batches.Writer.TryWrite(parameters);
    }
}
