using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Tests.Harness;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class FirstCommitTests
{
    [Fact]
    public async Task A_lone_monitor_commits_its_first_map_without_a_timer_or_a_client()
    {
        var token = TestContext.Current.CancellationToken;
        using var folder = new NewMonitorFolder();
        var options = new MonitorDaemonOptions { Name = "a", Directory = folder.Directory, Monitor = new() { DataAvailableCritical = 0 } };
        using var log = new AwaitedLine("the monmap changed");

        await using var monitor = await MonitorDaemon.StartAsync(
            options, new MemoryTransport(), new WithoutTimers(), log, token);

        Assert.StartsWith("leader", await log.Line.WaitAsync(TimeSpan.FromMinutes(1), token), StringComparison.Ordinal);
    }

    private sealed class WithoutTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(static _ => { }, null, dueTime, period);
    }

    private sealed class AwaitedLine(string words) : ILoggerFactory, ILogger
    {
        private readonly TaskCompletionSource<string> _line = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Line => _line.Task;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (formatter(state, exception) is var line && line.Contains(words, StringComparison.Ordinal))
            {
                _line.TrySetResult(line);
            }
        }

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => _line.TrySetCanceled();
    }
}
