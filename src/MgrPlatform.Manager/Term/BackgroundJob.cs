using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>Work that a term's loop starts again and again, one run at a time. A run that throws is logged; the next may succeed.</summary>
/// <param name="name">For the log, such as "fetching daemon metadata".</param>
internal sealed partial class BackgroundJob(string name, ILogger logger)
{
    /// <summary>The task of the latest run; never faults.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    public bool IsIdle => Completion.IsCompleted;

    public void Start(Func<Task> run) => Completion = RunAsync(run);

    private async Task RunAsync(Func<Task> run)
    {
        try
        {
            await run();
        }
        catch (OperationCanceledException)
        {
            // The term is stopping.
        }
        catch (Exception error)
        {
            Failed(logger, name, error);
        }
    }

    [LoggerMessage(EventId = 3330, Level = LogLevel.Error, Message = "Internal error while {Job}")]
    private static partial void Failed(ILogger logger, string job, Exception error);
}
