using MgrPlatform.Plugins.Diagnose.Slow;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

public sealed partial class DiagnoseModule
{
    private HistoryRecorder? _history;
    private volatile PeriodicTimer? _sampleTimer;

    [ModuleOption(Description = "Time between two samples of the OSDs' latency", Min = 1, Max = 3600)]
    public TimeSpan SampleInterval { get; private set; } = TimeSpan.FromMinutes(1);

    /// <summary>A command can arrive before <see cref="ServeAsync"/> starts, and must also see the stored verdicts.</summary>
    internal HistoryRecorder History => LazyInitializer.EnsureInitialized(ref _history, () => new HistoryRecorder(Host, Log));

    /// <summary>It is not a schedule, because each run of a schedule costs two commits in the monitors.</summary>
    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(SampleInterval, Host.Time);
        _sampleTimer = timer;
        try
        {
            timer.Period = SampleInterval; // The option may have changed before the timer was published.
            await History.ReportAsync(cancellationToken);
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                await History.SampleAsync(cancellationToken);
            }
        }
        finally
        {
            _sampleTimer = null;
        }
    }

    protected override Task ConfigChangedAsync(CancellationToken cancellationToken)
    {
        if (_sampleTimer is { } timer && timer.Period != SampleInterval)
        {
            timer.Period = SampleInterval;
        }

        return Task.CompletedTask;
    }
}
